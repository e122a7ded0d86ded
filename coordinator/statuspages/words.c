// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/words.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/statuspages/markup.h"

#include <inttypes.h>

#define NAMED_MAX 2 /* components in the headline */

// clang-format off
static const struct words english = {
	.language = "en",
	.condition = {"Operational", "Degraded performance", "Not monitored", "Under maintenance", "Status unknown", "Outage"},
	.partly = {"Operational", "Degraded performance", "Partly not monitored", "Partly under maintenance", "Status partly unknown", "Partial outage"},
	.badge = {"Works", "Slower than usual", "Not monitored", "Maintenance", "Not known", "Does not work"},
	.badge_partly = {"Works", "Partly slower than usual", "Partly not monitored", "Partly in maintenance", "Partly not known", "Works only in part"},
	.since = "since %s",
	.as_of = "Updated %s.",
	.checked = "Checked from %s locations.",
	.old = "This page is more than five minutes old, and may not show the current status.",
	.not_updated = "This page cannot be updated at the moment, and may not show the current status.",
	.zone = "Times are in %s.", .visitor_zone = "Times are in your time zone, {}. The daily bars follow %s.",
	.planned = "Scheduled maintenance", .in_progress = "In progress", .upcoming = "Upcoming", .services = "Services",
	.past_maintenance = "Past maintenance", .completed = "Completed",
	.reported = "Ongoing incident",
	.days_ago = "90 days ago", .today = "Today",
	.outages = "%s of outage on %s days", .outages_one_day = "%s of outage on one day",
	.down = "%s of outage", .unknown = "%s not observed", .maintenance = "%s of maintenance",
	.legend_up = "No outage", .legend_brief = "Outage under 1 h", .legend_down = "Longer outage", .legend_maintenance = "Maintenance",
	.legend_unknown = "Incomplete data", .legend_nothing = "No data",
	.no_past = "The last 90 days cannot be read at the moment.", .feed = "Atom feed", .data = "JSON",
	.made_by = "Measured by quorate.",
	.outage_lasts = "Outage: %s", .outage_ended = "Resolved: outage affecting %s (%s)",
	.outage_unseen = "%s: outage of at least %s, no recovery observed", .planned_title = "Maintenance: %s",
	.watched_work = "All monitored systems operational",
	.status = "status", .old_badge = "old", .badge_days = "%s, %s days", .badge_failing = "Degraded",
	.subscribe = "Subscribe", .subscribe_label = "Get status updates by email", .back = "Show the status page",
	.outage_in_part = "Partial outage: %s", .recovered = "Resolved: outage affecting %s", .updated = "Update: %s", .resolved = "Resolved: %s",
	.one_more = ", and 1 more update", .more = ", and %s more updates",
	.planned_cancelled = "Maintenance cancelled: %s",
	.series = "Recurring maintenance: %s", .series_changed = "Recurring maintenance changed: %s",
	.series_cancelled = "Recurring maintenance cancelled: %s", .series_next = "Next: ", .series_until = "Repeats until ",
	.confirm_subject = "[%s] Confirm your subscription",
	.confirm_text = "This address was entered on the status page of %s to get outages and incidents by email.\n",
	.confirm_footer = "To confirm, open this link within 24 hours:\n%s\n\nIf you did not request this, ignore this email. You are not subscribed.\n",
	.news_footer = "Unsubscribe:\n%s\n",
	.contact = "Contact", .availability = "%s% uptime",
	.response_latest = "Response time, hourly median (latest: %s)",
	.response_range = "In the last 24 hours, the response time was between %s and %s.",
	.response_none = "No response times in the last 24 hours. The graph is updated every hour.",
	.response_unread = "The response times cannot be read at the moment.",
};
static const struct words japanese = {
	.language = "ja",
	.condition = {"正常稼働", "パフォーマンス低下", "監視対象外", "メンテナンス中", "状況不明", "障害"},
	.partly = {"正常稼働", "パフォーマンス低下", "一部監視対象外", "一部メンテナンス中", "一部状況不明", "一部障害"},
	.badge = {"利用できます", "応答が遅くなっています", "監視していません", "メンテナンス中", "確認できません", "利用できません"},
	.badge_partly = {"利用できます", "一部で応答が遅くなっています", "一部を監視していません", "一部メンテナンス中", "一部を確認できません", "一部が利用できません"},
	.since = "%sから",
	.as_of = "%s時点。",
	.checked = "%s\u00a0か所から確認しています。",
	.old = "この表示は 5 分以上前のもので、現在の状況と異なる場合があります。",
	.not_updated = "現在このページを更新できません。表示が現在の状況と異なる場合があります。",
	.zone = "時刻は %s で表示しています。", .visitor_zone = "時刻はお使いのタイムゾーン（{}）で表示しています。日別のバーは %s 基準です。",
	.planned = "メンテナンス予定", .in_progress = "実施中", .upcoming = "予定", .services = "サービス",
	.past_maintenance = "過去のメンテナンス", .completed = "完了",
	.reported = "インシデント発生中",
	.days_ago = "90 日前", .today = "今日",
	.outages = "停止 計 %s（%s 日）", .outages_one_day = "停止 %s（1 日）",
	.down = "停止 %s", .unknown = "未確認 %s", .maintenance = "メンテナンス %s",
	.legend_up = "停止なし", .legend_brief = "1 時間未満の停止", .legend_down = "1 時間以上の停止", .legend_maintenance = "メンテナンス",
	.legend_unknown = "一部データなし", .legend_nothing = "データなし",
	.no_past = "過去 90 日の記録を現在読み出せません。", .feed = "Atom フィード", .data = "JSON",
	.made_by = "quorate による測定結果です。",
	.outage_lasts = "%sで障害が発生しています", .outage_ended = "解決済み：%sの障害（%s）",
	.outage_unseen = "%s：%s以上の停止（復旧は未確認）", .planned_title = "メンテナンス：%s",
	.watched_work = "監視中のサービスはすべて正常に稼働しています",
	.status = "稼働状況", .old_badge = "古い情報", .badge_days = "%s（%s日間）", .badge_failing = "不安定になっています",
	.subscribe = "購読する", .subscribe_label = "障害とお知らせをメールで受け取る", .back = "ステータスページを表示",
	.outage_in_part = "%sの一部で障害が発生しています", .recovered = "解決済み：%sの障害", .updated = "続報：%s", .resolved = "解決済み：%s",
	.one_more = "（ほか 1 件）", .more = "（ほか %s 件）",
	.planned_cancelled = "メンテナンス中止：%s",
	.series = "定期メンテナンス：%s", .series_changed = "定期メンテナンス変更：%s",
	.series_cancelled = "定期メンテナンス中止：%s", .series_next = "次回：", .series_until = "繰り返しの終了：",
	.confirm_subject = "[%s] 購読の確認",
	.confirm_text = "%sのステータスページで、障害とお知らせの送信先としてこのアドレスが入力されました。\n",
	.confirm_footer = "購読するには、24 時間以内に次のリンクを開いてください。\n%s\n\nお心当たりがない場合は、このメールを破棄してください。購読は開始されません。\n",
	.news_footer = "購読の解除：\n%s\n",
	.contact = "お問い合わせ", .availability = "稼働率 %s%",
	.response_latest = "応答時間（1 時間ごとの中央値、最新 %s）",
	.response_range = "過去 24 時間の応答時間は %s から %s でした。",
	.response_none = "過去 24 時間の応答時間の記録はありません。グラフは 1 時間ごとに更新されます。",
	.response_unread = "応答時間を現在読み出せません。",
};
// clang-format on

const struct words *words_of(const struct view *v)
{
	return v->japanese ? &japanese : &english;
}

/* ---- the headline */

/* What is said of some components in one condition, as a format with their names, and of all. */
struct sentence {
	const char *some, *all;
};
// clang-format off
static const struct sentence sentences[2][CONDITION_COUNT] = {
	{{"", "All systems operational"}, {"Degraded performance: %s", "Degraded performance"}, {"Not monitored: %s", "Nothing is monitored"},
		{"Under maintenance: %s", "Under maintenance"}, {"Status unknown: %s", "Status unknown"}, {"Outage: %s", "Major outage"}},
	{{"", "すべてのサービスが正常に稼働しています"}, {"%sのパフォーマンスが低下しています", "パフォーマンスが低下しています"},
		{"%sを現在監視していません", "現在何も監視していません"}, {"%sはメンテナンス中です", "メンテナンス中です"},
		{"%sの状況を確認できません", "現在の状況を確認できません"}, {"%sで障害が発生しています", "すべてのサービスで障害が発生しています"}},
};
// clang-format on

/* Whether all that have the worst condition have it only in part. */
static bool only_in_part(const struct view *v)
{
	for (size_t i = 0; i < v->n; i++)
		if (v->component[i].condition == v->worst && !v->component[i].partly)
			return false;
	return true;
}

static bool is_meant(const struct view *v, size_t i, bool partly)
{
	return v->component[i].condition == v->worst && v->component[i].partly == partly;
}

/* Adds the names of the N components that are meant. */
static void add_names(struct buf *out, const struct view *v, size_t n, bool partly)
{
	size_t named = 0;

	if (n > NAMED_MAX) {
		markup_put(out, v->japanese ? "%zu 件のサービス" : "%zu services", n);
		return;
	}
	for (size_t i = 0; i < v->n; i++)
		if (is_meant(v, i, partly))
			markup_put(out, "%s%s",
				named++ == 0  ? ""
				: v->japanese ? "と"
					      : " and ",
				v->component[i].name);
}

/* People may know of a problem that no check sees. It matters more than a maintenance, but less
 * than a measured outage. */
const struct status_notice *words_headline_notice(const struct view *v)
{
	const struct status_notice *notice = v->page->notices.item;
	bool calm = v->worst <= SLOW || v->worst == MAINTAINED || view_has_reported(v, NULL);

	for (size_t i = v->page->notices.n; calm && i-- > 0;)
		if (notice[i].ended_wall_ms == UNSET)
			return &notice[i];
	return NULL;
}

static const struct sentence *sentence_of(const struct view *v, bool partly)
{
	static const struct sentence in_part[2] = {
		{"Partial outage: %s", NULL}, {"%sの一部で障害が発生しています", NULL}};

	return partly && v->worst == BROKEN ? &in_part[v->japanese]
					    : &sentences[v->japanese][v->worst];
}

void words_headline(struct buf *out, const struct view *v)
{
	bool partly = only_in_part(v);
	const struct sentence *s = sentence_of(v, partly);
	struct buf names;
	size_t n = 0;

	if (words_headline_notice(v)) {
		markup_put(out, "%s", words_headline_notice(v)->title);
		return;
	}
	for (size_t i = 0; i < v->n; i++)
		n += is_meant(v, i, partly);
	if (v->worst == WORKS && n < v->n) {
		markup_put(out, "%s", words_of(v)->watched_work);
		return;
	}
	buf_init(&names, 4096);
	add_names(&names, v, n, partly);
	markup_fill(out, n == v->n && !partly && (n > 1 || v->worst == WORKS) ? s->all : s->some,
		buf_text(&names), NULL);
	buf_clear(&names);
}

/* ---- times */

const char *const words_months[] = {"January", "February", "March", "April", "May", "June", "July",
	"August", "September", "October", "November", "December"};

void words_day(struct buf *out, const struct view *v, int64_t wall_ms)
{
	struct wall_time t = wall_time(v->zone, wall_ms);

	if (v->japanese)
		markup_put(out, "%d月%d日", t.month, t.day);
	else
		markup_put(out, "%d %s", t.day, words_months[t.month - 1]);
}

void words_time(struct buf *out, const struct view *v, int64_t wall_ms)
{
	struct wall_time t = wall_time(v->zone, wall_ms);

	if (v->japanese)
		markup_put(out, "%d年%d月%d日 %d:%02d %s", t.year, t.month, t.day, t.hour, t.minute,
			t.zone);
	else
		markup_put(out, "%d %s %d at %02d:%02d %s", t.day, words_months[t.month - 1],
			t.year, t.hour, t.minute, t.zone);
}

void words_clock(struct buf *out, const struct view *v, int64_t wall_ms)
{
	struct wall_time t = wall_time(v->zone, wall_ms), now = wall_time(v->zone, v->now_wall_ms);

	if (t.day != now.day || t.month != now.month || t.year != now.year) {
		words_day(out, v, wall_ms);
		markup_put(out, " ");
	}
	markup_put(out, v->japanese ? "%d:%02d" : "%02d:%02d", t.hour, t.minute);
}

void words_span(struct buf *out, const struct view *v, int64_t from_wall_ms, int64_t to_wall_ms)
{
	struct wall_time from = wall_time(v->zone, from_wall_ms),
			 to = wall_time(v->zone, to_wall_ms);

	words_day(out, v, from_wall_ms);
	markup_put(out, v->japanese ? " %d:%02d – " : " %02d:%02d – ", from.hour, from.minute);
	if (from.day != to.day || from.month != to.month) {
		words_day(out, v, to_wall_ms);
		markup_put(out, " ");
	}
	markup_put(out, v->japanese ? "%d:%02d %s" : "%02d:%02d %s", to.hour, to.minute, to.zone);
}

void words_hours(struct buf *out, const struct view *v, int64_t from_s, int64_t to_s)
{
	struct wall_time from = wall_time(v->zone, from_s * 1000),
			 to = wall_time(v->zone, to_s * 1000);

	markup_put(out, "%02d:%02d–%02d:%02d %s", from.hour, from.minute,
		to.day == from.day ? to.hour : 24, to.minute, to.zone);
}

void words_duration(struct buf *out, const struct view *v, int64_t seconds)
{
	static const char *const units[2][4] = {
		{" d", " h", " min", " s"}, {" 日", " 時間", " 分", " 秒"}};
	static const int64_t length_s[] = {86400, 3600, 60, 1};
	size_t first = 0;

	while (first < 3 && seconds < length_s[first])
		first++;
	markup_put(out, "%" PRId64 "%s", seconds / length_s[first], units[v->japanese][first]);
	seconds %= length_s[first];
	if (first < 2 && seconds >= length_s[first + 1])
		markup_put(out, " %" PRId64 "%s", seconds / length_s[first + 1],
			units[v->japanese][first + 1]);
}

void words_uptime(struct buf *out, const struct view *v, int hundredths)
{
	char text[24];

	snprintf(text, sizeof(text), "%d.%02d", hundredths / 100, hundredths % 100);
	if (hundredths < 0)
		markup_put(out, "%s", words_of(v)->legend_nothing);
	else
		markup_fill(
			out, words_of(v)->availability, hundredths == 10000 ? "100" : text, NULL);
}
