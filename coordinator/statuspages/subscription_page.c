// SPDX-License-Identifier: MIT
/* The small pages that follow the subscription form and the links in mails. None of them shows an
 * address. */
#include "coordinator/statuspages/subscribers.h"

#include "coordinator/statuspages/html.h"

// clang-format off
static const struct text {
	const char *heading, *detail, *button;
} texts[2][SUBSCRIPTION_STATE_COUNT] = {{
	[SUBSCRIPTION_REQUESTED] = {"Check your email", "Unless this address is subscribed already or got such an email recently, it gets a link to confirm the subscription. The link is valid for 24 hours.", NULL},
	[SUBSCRIPTION_BAD_ADDRESS] = {"This is not a valid email address", "Go back and enter an address such as name@example.com.", NULL},
	[SUBSCRIPTION_LIMITED] = {"Too many requests", "Try again in a few minutes.", NULL},
	[SUBSCRIPTION_PAUSED] = {"This page accepts no new subscribers right now", "It has sent many emails today. Try again after %s, or follow its feed.", NULL},
	[SUBSCRIPTION_FULL] = {"This page accepts no more subscribers", "You can follow its Atom feed instead.", NULL},
	[SUBSCRIPTION_PENDING] = {"Confirm your subscription", "You will get an email about outages, incidents and their end.", "Confirm"},
	/* A button would appear where Confirm was, and get the second of two taps. */
	[SUBSCRIPTION_CONFIRMED] = {"You are subscribed", "You get an email about outages, incidents and their end. Each has a link to unsubscribe.", NULL},
	[SUBSCRIPTION_ACTIVE] = {"You are subscribed", "You get an email about outages, incidents and their end.", "Unsubscribe"},
	[SUBSCRIPTION_NONE] = {"You are not subscribed", "The subscription of this link has ended or expired. You can subscribe again on the status page.", NULL},
}, {
	[SUBSCRIPTION_REQUESTED] = {"メールをご確認ください", "登録済みの場合と、最近同じメールをお送りした場合を除き、確認用のリンクをお送りします。リンクは 24 時間有効です。", NULL},
	[SUBSCRIPTION_BAD_ADDRESS] = {"メールアドレスが正しくありません", "前のページに戻り、name@example.com の形式で入力してください。", NULL},
	[SUBSCRIPTION_LIMITED] = {"リクエストが多すぎます", "数分後にもう一度お試しください。", NULL},
	[SUBSCRIPTION_PAUSED] = {"現在、新しい購読は受け付けていません", "本日のメール送信数が多いためです。%s 以降にもう一度お試しいただくか、フィードをご利用ください。", NULL},
	[SUBSCRIPTION_FULL] = {"購読者数が上限に達しています", "代わりに Atom フィードをご利用ください。", NULL},
	[SUBSCRIPTION_PENDING] = {"購読の確認", "障害、お知らせ、その終了をメールでお知らせします。", "購読する"},
	[SUBSCRIPTION_CONFIRMED] = {"購読中です", "障害、お知らせ、その終了をメールでお知らせします。購読は各メールのリンクから解除できます。", NULL},
	[SUBSCRIPTION_ACTIVE] = {"購読中です", "障害、お知らせ、その終了をメールでお知らせします。", "購読を解除"},
	[SUBSCRIPTION_NONE] = {"購読していません", "このリンクの購読は解除されたか、期限が切れています。ステータスページから再登録できます。", NULL},
}};
// clang-format on

static void put_button(
	struct buf *out, const struct view *v, enum subscription_state state, const char *token)
{
	const char *button = texts[v->japanese][state].button;

	if (!button)
		return;
	/* The page after a confirmation is one level deeper, so the path is absolute. */
	markup_put(out, "<form method=post action=\"" SUBSCRIPTION_PREFIX);
	markup_text(out, token);
	markup_put(out, "%s\"><button>%s</button></form>",
		state == SUBSCRIPTION_PENDING ? "/confirm" : "", button);
}

static void put_with_time(
	struct buf *out, const struct view *v, const char *format, int64_t wall_ms)
{
	struct buf time;

	buf_init(&time, 256);
	words_time(&time, v, wall_ms);
	markup_fill(out, format, buf_text(&time), nullptr);
	buf_clear(&time);
}

char *subscription_page(struct statuspages *s, const struct status_page *page,
	enum subscription_state state, const char *token, bool japanese)
{
	static const struct status_page none;
	struct view v = {.page = &none, .japanese = japanese};
	struct buf out;

	if (page)
		view_begin(s, page, &v);
	v.standalone = true;
	const struct text *text = &texts[v.japanese][state];
	const struct frame frame = {.title = text->heading};
	struct html_writer p = {.out = &out, .v = &v, .w = words_of(&v)};
	buf_init(&out, (size_t)1024 * 1024);
	frame_begin(&p, &frame);
	markup_put(&out, "<section class=panel><h1>%s</h1><p>", text->heading);
	if (state == SUBSCRIPTION_PAUSED)
		put_with_time(&out, &v, text->detail, subscription_paused_until(s, page));
	else
		markup_put(&out, "%s", text->detail);
	markup_put(&out, "</p>");
	put_button(&out, &v, state, token);
	if (page && (state == SUBSCRIPTION_PAUSED || state == SUBSCRIPTION_FULL)) {
		markup_between(&out, "<p><a href=\"", v.url, "feed.atom\">");
		markup_put(&out, "%s</a></p>", p.w->feed);
	}
	if (page) {
		markup_between(&out, "<p><a href=\"", v.url, "\">");
		markup_put(&out, "%s</a></p>", p.w->back);
	}
	markup_put(&out, "</section>");
	frame_end(&p, &frame);
	view_clear(&v);
	return buf_take(&out);
}
