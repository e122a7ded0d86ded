// SPDX-License-Identifier: MIT
/* What the coordinator could know of the cause of each kind of alert. The conditions are those of the table in docs/alerts.md. */
#include "tests/whole/laws.h"

#define CALM_S        600 /* the longest wait of the damping */
#define SHARE_S       1920 /* for which `failures` stays open by default: two windows and two intervals */
#define ALTERNATION_S 1800 /* for which `changed` stays open after values have alternated */
#define PROBE_S       600 /* from a fault of a probe to its alert, and from its end to the closing */
#define BURN_S        90 /* of downtime: more than 2 % of any budget here, and a round of the evaluation */

/* What the world says about a cause in this second. */
struct sight {
	enum level sure;     /* enough checks see this level */
	enum level kept;     /* the votes cannot have fallen below it */
	enum level possible; /* the votes may have reached it */
	enum level ceiling;  /* enough checks see no more than this */
	bool fine;           /* a recovery may be true */
};

static bool reports(const struct judge *j, int probe, int monitor)
{
	return knowledge_is_checked(j, monitor) && world_reports(&j->world, probe, monitor);
}

/* The number of probes that get responses from the site. */
static int count_served(const struct judge *j, int monitor)
{
	int n = 0;

	for (int p = 0; p < PROBES; p++)
		n += reports(j, p, monitor) && world_finding(&j->world, p, monitor) < FINDS_503;
	return j->world.limited[monitor] || j->world.site[monitor] >= SITE_FLAKY ? 0 : n;
}

/* A probe that contradicts the others about two monitors can be quarantined before the judge has read its alert. */
bool causes_suspect_probe(const struct judge *j)
{
	int contradicted = 0, flaky = 0;

	for (int m = 0; m < MONITORS; m++) {
		contradicted += j->world.site[m] == SITE_CUT_ONCE;
		flaky += j->world.site[m] >= SITE_FLAKY;
	}
	return (contradicted > 0 && contradicted + flaky > 1) ||
	       judge_open_alert(j, FLEET, KIND_PROBE, TO_LOG) ||
	       j->cause[FLEET][KIND_PROBE].last[0];
}

/* For a cause that is either there or not, and that a quorum cannot keep in silence. */
static struct sight plain(bool sure, bool possible, bool gone, enum level most)
{
	return (struct sight){.sure = sure,
		.kept = sure,
		.possible = possible ? most : LEVEL_NONE,
		.ceiling = gone ? LEVEL_NONE : most,
		.fine = !sure};
}

/* ---- thresholds */

static bool may_vote(const struct judge *j, const struct cause *c, int probe, enum level level)
{
	return c->vote_s[probe][level] >= j->now_s - VOTE_S;
}

static void note_vote(
	const struct judge *j, struct cause *c, int probe, int monitor, enum kind kind)
{
	enum level level = world_level(&j->world, probe, monitor, kind);
	bool fails_at_times = j->world.limited[monitor] || j->world.site[monitor] >= SITE_FLAKY;

	if (!reports(j, probe, monitor)) { /* a silent probe keeps its last vote */
		for (enum level l = 0; l <= LEVEL_UNSEEN; l++)
			c->vote_s[probe][l] += may_vote(j, c, probe, l);
		return;
	}
	c->vote_s[probe][level] = j->now_s;
	if (fails_at_times)
		c->vote_s[probe][LEVEL_UNSEEN] = j->now_s;
	if ((fails_at_times || level % LEVEL_UNSEEN < c->last[probe]) && c->fell_s != j->now_s) {
		c->falls++;
		c->fell_s = j->now_s;
	}
	c->last[probe] = level % LEVEL_UNSEEN;
}

/* Whether the vote of PROBE may be one from FIRST to LAST. */
static bool may_vote_within(
	const struct judge *j, const struct cause *c, int probe, enum level first, enum level last)
{
	while (first <= last && !may_vote(j, c, probe, first))
		first++;
	return first <= last;
}

static struct sight see_threshold(struct judge *j, int monitor, enum kind kind)
{
	struct cause *c = &j->cause[monitor][kind];
	struct sight s = {.ceiling = LEVEL_CRITICAL};
	int fine = 0;

	for (int p = 0; p < PROBES; p++) {
		note_vote(j, c, p, monitor, kind);
		fine += may_vote(j, c, p, LEVEL_NONE);
		for (enum level l = LEVEL_WARNING; l < LEVELS; l++)
			if (may_vote(j, c, p, l))
				c->reported_s[l] = j->now_s;
	}
	for (enum level l = LEVEL_WARNING; l < LEVELS; l++) {
		int above = 0, below = 0, may_above = 0, may_below = 0;
		for (int p = 0; p < PROBES; p++) {
			bool unseen = c->vote_s[p][LEVEL_UNSEEN] == j->now_s;
			above += reports(j, p, monitor) && !unseen && c->last[p] >= l;
			below += reports(j, p, monitor) && !unseen && c->last[p] < l;
			may_above += may_vote_within(j, c, p, l, LEVEL_CRITICAL);
			may_below += may_vote_within(j, c, p, LEVEL_NONE, l - 1) ||
				     may_vote(j, c, p, LEVEL_UNSEEN);
		}
		s.sure += above >= QUORUM;
		s.kept += may_below < QUORUM;
		s.possible += may_above >= QUORUM;
		s.ceiling -= below >= QUORUM;
	}
	s.fine = s.kept == LEVEL_NONE && fine > 0;
	return s;
}

/* One sighting proves a certificate, and a check without a certificate proves nothing. */
static struct sight see_certificate(struct judge *j, int monitor, enum kind kind)
{
	struct cause *c = &j->cause[monitor][kind];
	struct knowledge *k = &j->of[monitor];
	enum grade grade = j->world.grade[monitor][kind];
	int falls = c->falls, witnesses = 0;
	struct sight s = {.sure = see_threshold(j, monitor, kind).sure, .kept = LEVEL_CRITICAL};
	/* A failing child orders many checks of its parent, and those of one minute all get the same certificate. */
	bool may_be_missed = monitor == SWITCH && j->world.set.option[OPTION_PARENT] &&
			     j->world.site[SHOP] >= SITE_FLAKY;

	may_be_missed |= k->edited_s == j->now_s; /* that discards the earlier checks */
	/* Until the old certificate has returned, a partial renewal looks like an ordinary one. */
	k->partly_for_s =
		grade == GRADE_PARTLY && count_served(j, monitor) == PROBES && !may_be_missed
			? k->partly_for_s + 1
			: 0;
	for (int p = 0; p < PROBES; p++) {
		if (grade == GRADE_PARTLY && k->partly_for_s < PARTLY_CHECKS * INTERVAL_S)
			c->vote_s[p][LEVEL_NONE] = j->now_s;
		for (enum level l = 0; l < LEVELS; l++) {
			s.kept = may_vote(j, c, p, l) && l < s.kept ? l : s.kept;
			s.possible = may_vote(j, c, p, l) && l > s.possible ? l : s.possible;
		}
		witnesses += c->vote_s[p][LEVEL_WARNING] > 0 || c->vote_s[p][LEVEL_CRITICAL] > 0;
	}
	if (grade == GRADE_PARTLY && s.kept == LEVEL_NONE)
		s.sure = LEVEL_NONE;
	if (count_served(j, monitor) == 0)
		c->reported_s[c->least] = j->now_s;
	k->certificate_confirmed = witnesses >= QUORUM;
	s.ceiling = count_served(j, monitor) == PROBES ? s.possible : LEVEL_CRITICAL;
	/*
	 * If only that one has ever expired, it was never seen steadily, and its absence proves nothing.
	 * The checks that confirm a recovery, however, can all get it.
	 */
	k->only_partly = grade == GRADE_PARTLY && !may_be_missed && k->down == NO &&
			 (k->only_partly || c->most_s[LEVEL_WARNING] == NEVER);
	s.fine = s.kept == LEVEL_NONE && !(k->only_partly);
	/* It closes at once only if all seats have seen it, and its renewal. */
	if (c->falls > falls && (c->least == LEVEL_NONE || k->partly_for_s > 0 ||
					count_served(j, monitor) < PROBES))
		c->falls++;
	c->falls += grade == GRADE_PARTLY;
	return s;
}

/* ---- outages and their parts */

static struct sight see_down(struct judge *j, int monitor, enum kind kind UNUSED)
{
	const struct knowledge *k = &j->of[monitor];
	struct sight s = plain(k->alerted, k->down != NO, k->down == NO, LEVEL_CRITICAL);

	s.sure = s.kept = k->alerted ? LEVEL_CRITICAL : LEVEL_NONE;
	return s;
}

static bool may_have_failed(const struct judge *j, int monitor, int since_s)
{
	for (int f = FINDS_503; f < FINDINGS; f++)
		if (j->of[monitor].stands_s[f] >= since_s)
			return true;
	return false;
}

static struct sight see_failures(struct judge *j, int monitor, enum kind kind)
{
	const struct world *w = &j->world;
	int *flaky_s = &j->cause[monitor][kind].reported_s[LEVEL_WARNING];
	bool is_job = world_is(w, monitor, WITH_JOB);
	bool sure = !is_job && w->site[monitor] >= SITE_FLAKY && !causes_suspect_probe(j) &&
		    knowledge_is_checked(j, monitor) &&
		    j->of[monitor].maybe_down_s < j->now_s - FAILURES_WINDOW_S;
	bool gone = !may_have_failed(j, monitor, j->now_s) && count_served(j, monitor) >= QUORUM;
	int liars = 0;

	for (int p = 0; p < PROBES; p++)
		liars += w->probe[p] == PROBE_LIES;
	/* Without an honest quorum, or before the first votes of a new installation have settled, brief
	 * outages are never confirmed, and look like failures of some requests. */
	bool is_new = w->started_s == 0 && !judge_is_settled(j);
	bool is_unconfirmed = (j->of[monitor].blind_s == j->now_s || liars >= QUORUM || is_new) &&
			      may_have_failed(j, monitor, j->now_s);
	if ((w->site[monitor] >= SITE_FLAKY || is_unconfirmed) && !is_job &&
		!world_is(w, monitor, WITH_PING))
		*flaky_s = j->now_s;
	/* After a start, an open alert needs new checks to close: a window, or ten of each probe. */
	const struct case_file *open = judge_open_alert(j, monitor, kind, TO_LOG);
	bool resumes =
		open && open->opened_s < w->started_s && j->now_s - w->started_s <= SHARE_S / 2;
	/* Without the option only a site that fails some requests with a status has such an alert. */
	if (!w->set.option[OPTION_FAILURES]) {
		/* These sites fail only scheduled checks. A rate limit stops the samples that would
		 * lower their share below that of a partial outage. */
		bool may_be_partial = j->of[monitor].limited_s != NEVER;
		return plain(sure && *flaky_s == j->now_s && w->site[monitor] == SITE_SHAKY,
			*flaky_s >= j->now_s - SHARE_S || resumes, gone,
			may_be_partial ? LEVEL_CRITICAL : LEVEL_WARNING);
	}
	return plain(sure,
		resumes || (!is_job && may_have_failed(j, monitor, j->now_s - FAILURES_WINDOW_S)),
		gone, LEVEL_CRITICAL);
}

/* An alert about a probe can take the place of this kind and the next one. */
static struct sight see_regional(struct judge *j, int monitor, enum kind kind)
{
	bool sure = j->world.site[monitor] == SITE_CUT_ONCE &&
		    count_served(j, monitor) == PROBES - 1 && j->of[monitor].down == NO &&
		    !j->world.set.option[OPTION_FAILURES] &&
		    !judge_open_alert(j, monitor, KIND_FLAPPING, TO_LOG);
	bool failed = may_have_failed(j, monitor, j->now_s);

	j->cause[monitor][kind].falls +=
		j->world.limited[monitor] || j->world.site[monitor] >= SITE_FLAKY;
	struct sight s = plain(sure && !causes_suspect_probe(j), failed,
		!failed && count_served(j, monitor) >= QUORUM && j->of[monitor].down == NO,
		LEVEL_WARNING);
	/* The alert about a probe replaces this one without a recovery. A later quarantine removes the vote. */
	s.fine = !sure || judge_open_alert(j, FLEET, KIND_PROBE, TO_LOG) ||
		 j->cause[FLEET][KIND_PROBE].last[0];
	return s;
}

static struct sight see_undetermined(struct judge *j, int monitor, enum kind kind UNUSED)
{
	const struct knowledge *k = &j->of[monitor];
	int voting = 0, served = 0;

	for (int p = 0; p < PROBES; p++) {
		voting += reports(j, p, monitor);
		served +=
			reports(j, p, monitor) && world_finding(&j->world, p, monitor) < FINDS_503;
	}
	/* No alert about a probe replaces this one. */
	bool sure = (j->world.site[monitor] == SITE_UNCHECKED || voting < QUORUM) &&
		    knowledge_is_checked(j, monitor) && k->down == NO;
	bool blind = k->blind_s >= j->now_s - DETECT_S || k->limited_s == j->now_s;
	bool failed = may_have_failed(j, monitor, j->now_s);
	struct sight s = plain(sure, blind, !blind, failed ? LEVEL_CRITICAL : LEVEL_WARNING);

	if (sure && voting > 0 && served == 0 && j->world.site[monitor] < SITE_FLAKY)
		s.sure = s.kept = LEVEL_CRITICAL;
	/* A silent seat keeps its last vote. */
	if (blind && count_served(j, monitor) == 0)
		s.ceiling = LEVEL_CRITICAL;
	return s;
}

static struct sight see_flapping(struct judge *j, int monitor, enum kind kind UNUSED)
{
	const struct knowledge *k = &j->of[monitor];

	return plain(false, k->down == MAYBE || k->limited_s == j->now_s,
		k->down == NO && count_served(j, monitor) >= QUORUM, LEVEL_CRITICAL);
}

/* ---- probes, objectives, forecasts and compared values */

static struct sight see_probe(struct judge *j, int subject, enum kind kind)
{
	bool faulty = false, silent = false, doubted = false, unproven = false;

	for (int p = 0; p < PROBES; p++) {
		faulty |= j->world.probe[p] != PROBE_WORKS;
		silent |= j->world.probe[p] == PROBE_SILENT;
	}
	/* A seat stays unproven until it has reached the target. */
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		unproven |= c->kind == kind && c->logged_unconfirmed && c->open & BIT(TO_LOG);
	for (int m = 0; m < MONITORS; m++)
		doubted |= j->world.site[m] >= SITE_CUT_ONCE || j->world.limited[m] ||
			   (unproven && world_has(&j->world, m) && count_served(j, m) == 0);
	j->cause[subject][kind].last[0] = faulty;
	doubted |= faulty || !judge_is_settled(j);
	struct sight s = plain(silent && judge_is_settled(j), doubted, !doubted, LEVEL_CRITICAL);
	s.fine = true; /* of another probe */
	return s;
}

static struct sight see_objective(struct judge *j, int subject UNUSED, enum kind kind UNUSED)
{
	const struct knowledge *k = &j->of[SHOP];
	bool on = j->world.set.option[OPTION_SLO];
	bool month_begins = j->world.with[WITH_MONTH_END] && j->now_s == MONTH_END_S;

	return plain(on && k->timeline[j->now_s] == YES && !month_begins,
		on && k->maybe_down_s != NEVER, !on, LEVEL_CRITICAL);
}

/*
 * A forecast is about one threshold, and another threshold gets its own alert afterwards. Returns the bit of the threshold whose alert
 * is open or was closed by hand, or those of all that a restore may have brought back; 0: there is no such alert.
 */
static unsigned reported_thresholds(const struct judge *j, int monitor)
{
	unsigned thresholds = 0;

	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++) {
		if (c->subject != monitor || c->kind != KIND_FORECAST)
			continue;
		if (!c->restored)
			thresholds = 0;
		if (c->open & BIT(TO_LOG) || (c->dismissed && c->taken != NO))
			thresholds |= c->threshold;
	}
	return thresholds;
}

static struct sight see_forecast(struct judge *j, int monitor, enum kind kind)
{
	const struct world *w = &j->world;
	bool value = w->grade[monitor][KIND_VALUE] == GRADE_FORESEEN;
	bool certificate = w->grade[monitor][KIND_CERTIFICATE] == GRADE_FORESEEN;
	/* Nothing is foreseen while a monitor is down or in maintenance, nor in the first days of a month. */
	bool calm = count_served(j, monitor) == PROBES && j->of[monitor].down == NO &&
		    j->now_s >= w->set.monitor[monitor].window_until_s;
	bool may = certificate || (value && (!w->with[WITH_MONTH_END] || j->now_s < MONTH_END_S));
	bool value_is_sure = value && (!w->with[WITH_MONTH_END] || j->now_s < MONTH_END_S - 400);
	/* The alert about the previous certificate may still be damped. */
	bool certificate_is_sure =
		certificate && !judge_open_alert(j, monitor, KIND_CERTIFICATE, TO_LOG);
	unsigned foreseen = (certificate_is_sure ? BIT(KIND_CERTIFICATE) : 0) |
			    (value_is_sure ? BIT(KIND_VALUE) : 0),
		 reported = reported_thresholds(j, monitor);
	bool sure = foreseen != 0 && (reported & ~foreseen) == 0;
	struct cause *c = &j->cause[monitor][kind];

	/* The last result of a silent probe counts, too. */
	if (may || (count_served(j, monitor) < PROBES &&
			   c->reported_s[LEVEL_WARNING] >= j->now_s - DETECT_S))
		c->reported_s[LEVEL_WARNING] = j->now_s;
	bool came_true = (w->came_true[monitor] & (reported ? reported : ~0U)) != 0;
	struct sight s = plain(sure && calm && !came_true,
		c->reported_s[LEVEL_WARNING] >= j->now_s - DETECT_S, !may && calm, LEVEL_WARNING);

	/* A certificate that only some servers have may not have been seen yet. */
	s.fine &= !came_true || (w->grade[monitor][KIND_CERTIFICATE] == GRADE_PARTLY &&
					!judge_open_alert(j, monitor, KIND_CERTIFICATE, TO_LOG));
	return s;
}

static struct sight see_differs(struct judge *j, int monitor, enum kind kind UNUSED)
{
	const struct knowledge *k = &j->of[monitor];
	bool differs = j->world.content[monitor] == CONTENT_DIFFERS,
	     all = count_served(j, monitor) == PROBES;

	return plain(differs && all, differs || k->content_s >= j->now_s - DETECT_S,
		!differs && all, LEVEL_WARNING);
}

static struct sight see_changed(struct judge *j, int monitor, enum kind kind UNUSED)
{
	struct knowledge *k = &j->of[monitor];
	unsigned agreed = BIT(world_content(&j->world, PROBES - 1, monitor));
	bool all = count_served(j, monitor) == PROBES;

	/* The first agreed value is accepted, and one that is first agreed during maintenance. */
	if (k->edited_s == j->now_s)
		k->compared_for_s = 0;
	if (k->compared_for_s < DETECT_S || j->now_s < j->world.set.monitor[monitor].window_until_s)
		k->accepted |= agreed;
	if (k->compared_for_s < DETECT_S)
		k->compared_for_s = all ? k->compared_for_s + 1 : 0;
	return plain(all && !(k->accepted & agreed), k->contents > 0 && k->accepted != agreed,
		all && k->accepted == agreed, LEVEL_WARNING);
}

/* ---- all kinds */

// clang-format off
static const struct rule {
	struct sight (*see)(struct judge *j, int subject, enum kind kind);
	int detect_s, linger_s; /* until the start of the cause is surely known, and its end */
	int calm_s;             /* for which the damping may hold back an improvement */
	bool yields;
} rules[KINDS] = {
	[KIND_DOWN]         = {see_down,         0, 0, 0, false},
	[KIND_SLOW]         = {see_threshold,    DETECT_S, DETECT_S, CALM_S, true},
	[KIND_CERTIFICATE]  = {see_certificate,  DETECT_S, SLACK_S, HISTORY_MAX_S, false},
	[KIND_LOSS]         = {see_threshold,    DETECT_S, DETECT_S, CALM_S, true},
	[KIND_VALUE]        = {see_threshold,    DETECT_S, DETECT_S, CALM_S, true},
	[KIND_ADDRESSES]    = {see_threshold,    DETECT_S, DETECT_S, CALM_S, true},
	[KIND_FAILURES]     = {see_failures,     FAILURES_WINDOW_S + DETECT_S, FAILURES_WINDOW_S * 3 / 2, 0, true},
	[KIND_REGIONAL]     = {see_regional,     2 * DETECT_S, SLACK_S, CALM_S, false},
	[KIND_UNDETERMINED] = {see_undetermined, DETECT_S + UNDETERMINED_S + SLACK_S, SLACK_S, CALM_S, false},
	[KIND_FLAPPING]     = {see_flapping,     0, CALM_S + INTERVAL_S, 0, false},
	[KIND_PROBE]        = {see_probe,        PROBE_S, PROBE_S, 0, false},
	[KIND_OBJECTIVE]    = {see_objective,    BURN_S, DELIVERY_S, 0, false},
	[KIND_FORECAST]     = {see_forecast,     FORECAST_ROUND_S + DETECT_S, FORECAST_ROUND_S + DETECT_S, HISTORY_MAX_S, true},
	[KIND_DIFFERS]      = {see_differs,      DIFFERS_AFTER_S + 2 * DETECT_S, DETECT_S, CALM_S, true},
	[KIND_CHANGED]      = {see_changed,      DETECT_S + AFTER_S, 2 * DETECT_S, ALTERNATION_S, true},
};
// clang-format on

int causes_detect_s(enum kind kind)
{
	return rules[kind].detect_s;
}

static bool has_kind(const struct judge *j, int subject, enum kind kind)
{
	if (kind == KIND_PROBE || kind == KIND_OBJECTIVE)
		return subject == (kind == KIND_PROBE ? FLEET : SLO);
	return subject < MONITORS && world_has(&j->world, subject);
}

void causes_init(struct judge *j)
{
	for (int subject = 0; subject < SUBJECTS; subject++) {
		for (struct cause *c = j->cause[subject]; c < j->cause[subject] + KINDS; c++) {
			for (enum level l = 0; l < LEVELS; l++)
				c->most_s[l] = c->shown_s[l] = c->reported_s[l] = NEVER;
			for (int p = 0; p < PROBES; p++)
				for (enum level l = 0; l <= LEVEL_UNSEEN; l++)
					c->vote_s[p][l] = NEVER;
		}
	}
}

void causes_act(struct judge *j, const struct action *a)
{
	for (int subject = 0; subject < SUBJECTS; subject++) {
		bool own =
			verb_forms[a->verb].object.names == monitor_names && a->object == subject;
		for (struct cause *c = j->cause[subject]; c < j->cause[subject] + KINDS; c++) {
			/* A new revision of a monitor needs new votes. */
			if (a->verb == DO_SET || (own && a->verb >= DO_EDIT))
				for (enum level l = 0; l < LEVELS; l++)
					c->sure_for_s[l] = c->gone_for_s[l] = 0;
			if (a->verb == DO_RESTORE ||
				(own && (a->verb == DO_EDIT || a->verb == DO_PAUSE)))
				c->least = LEVEL_NONE;
			if (a->verb == DO_RESTORE && c->most_s[LEVEL_WARNING] != NEVER)
				c->most = c->most_s[LEVEL_CRITICAL] != NEVER ? LEVEL_CRITICAL
									     : LEVEL_WARNING;
		}
	}
	if (a->verb == DO_CONTENT) {
		j->of[a->object].content_s = j->now_s;
		j->of[a->object].contents++;
	}
}

/* The damping begins with the third improvement, or with the second one if fewer changes count as flapping. */
static bool may_be_damped(const struct judge *j, int subject, enum kind kind)
{
	int alerts = 0; /* an improvement that was too brief to be certain may have closed one */

	if (kind == KIND_CHANGED)
		return j->of[subject].contents > 2;
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		alerts += c->subject == subject && c->kind == kind;
	return j->cause[subject][kind].falls >= 2 || alerts >= 2;
}

static void follow_levels(struct judge *j, int subject, enum kind kind, const struct sight *s)
{
	struct cause *c = &j->cause[subject][kind];
	const struct rule *rule = &rules[kind];
	int calm_s = may_be_damped(j, subject, kind) ? rule->calm_s : 0;

	c->falls += s->ceiling < c->last[PROBES] && c->most > s->ceiling &&
		    (kind < KIND_SLOW || kind > KIND_ADDRESSES);
	c->last[PROBES] = s->ceiling;
	c->least = s->kept < c->least ? s->kept : c->least;
	c->most = s->possible > c->most ? s->possible : c->most;
	c->shown = c->most > c->shown ? c->most : c->shown;
	for (enum level l = LEVEL_WARNING; l < LEVELS; l++) {
		c->sure_for_s[l] = s->sure >= l ? c->sure_for_s[l] + 1 : 0;
		c->gone_for_s[l] = s->ceiling < l ? c->gone_for_s[l] + 1 : 0;
		if (c->sure_for_s[l] > rule->detect_s && c->least < l)
			c->least = l;
		if (c->gone_for_s[l] > rule->linger_s && c->most >= l && s->possible < l)
			c->most = l - 1;
		if (c->gone_for_s[l] > rule->linger_s + calm_s && c->shown >= l && c->most < l)
			c->shown = l - 1;
	}
	for (enum level l = 0; l < LEVELS; l++) {
		if (c->most >= l)
			c->most_s[l] = j->now_s;
		if (c->shown >= l)
			c->shown_s[l] = j->now_s;
		if (c->least < l || l == LEVEL_NONE)
			c->below_s[l] = j->now_s;
	}
	if (s->fine)
		c->fine_s = j->now_s;
	c->timeline[j->now_s] = s->sure ? YES : c->most ? MAYBE : NO;
}

static enum sure is_suspended(const struct judge *j, int subject, enum kind kind)
{
	if (subject == FLEET)
		return NO;
	if (subject == SLO)
		return j->of[SHOP].alerted && j->of[SHOP].maybe_handled_s < j->now_s ? NO : MAYBE;
	const struct knowledge *k = &j->of[subject];
	/* A parent that fails without a quorum holds its children back too. */
	bool parent = subject == SHOP && j->world.set.option[OPTION_PARENT] &&
		      (j->of[SWITCH].down != NO ||
			      j->cause[SWITCH][KIND_UNDETERMINED].shown == LEVEL_CRITICAL);

	if (k->unsuspended_s < j->now_s || (rules[kind].yields && k->down == YES))
		return YES;
	return parent || (rules[kind].yields && (k->down != NO || k->limited_s == j->now_s)) ? MAYBE
											     : NO;
}

static bool may_be_dismissed(const struct judge *j, int subject, enum kind kind)
{
	for (const struct case_file *c = j->cases; c < j->cases + j->n_cases; c++)
		if (c->subject == subject && c->kind == kind && c->taken != NO)
			return true;
	return false;
}

static void step_cause(struct judge *j, int subject, enum kind kind)
{
	struct cause *c = &j->cause[subject][kind];
	struct sight s = rules[kind].see(j, subject, kind);
	enum sure suspended = is_suspended(j, subject, kind);

	follow_levels(j, subject, kind, &s);
	if (suspended != YES)
		c->unsuspended_s = j->now_s;
	if (suspended != NO)
		c->maybe_suspended_s = j->now_s;
	c->age_s = c->shown == LEVEL_NONE ? 0 : c->age_s + (suspended != YES);
	bool dismissed = c->least && may_be_dismissed(j, subject, kind);
	c->owed_for_s = c->least && s.sure && suspended == NO && !dismissed && judge_is_settled(j)
				? c->owed_for_s + 1
				: 0;
}

void causes_step(struct judge *j)
{
	for (int subject = SUBJECTS - 1; subject >= 0; subject--)
		for (enum kind kind = 0; kind < KINDS; kind++)
			if (has_kind(j, subject, kind))
				step_cause(j, subject, kind);
}
