// SPDX-License-Identifier: MIT
#include "coordinator/api/http/problem_ja.h"

#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/*
 * In an English sentence, '*' stands for a value, and '~' for a part that has a row of its own. In the Japanese one, {1} is the
 * first of them. The first row that fits is taken.
 */
static const struct sentence {
	const char *english, *japanese;
} sentences[] = {
	// clang-format off
	/* ---- what sentences consist of */
	{"~; accepted: ~", "{1}。指定できる値：{2}"},
	{"~; did you mean '*'?", "{1}。'{2}' のことですか"},
	{", did you mean '*'?", "（'{1}' のことですか）"},
	{"somebody has changed the monitor meanwhile, so nothing was stored: read it again (*)",
		"編集中に、ほかの人がこの監視項目を変更しました。何も保存していません。ページを再読み込みしてください"},

	/* ---- values */
	{"* needs a unit, for example *", "{1} には単位が必要です（例：{2}）"},
	{"* is no duration: a number with a unit (ms, s, m, h, d), or several, such as 1m30s",
		"{1} は時間の長さではありません。30s や 1m30s のように、単位（ms、s、m、h、d）を付けてください"},
	{"* is too short", "{1} は短すぎます"},
	{"* is too small", "{1} は小さすぎます"},
	{"* is too large", "{1} は大きすぎます"},
	{"* is no percentage", "{1} は百分率ではありません"},
	{"* is empty", "空欄です"},
	{"is empty", "空欄です"},
	{"is blank", "空欄です"},
	{"is required", "必須です"},
	{"null", "値がありません"},
	{"* is * bytes long", "{1} は {2} バイトです"},
	{"* contains a NUL character", "{1} に NUL 文字が含まれています"},
	{"* is unknown, did you mean '*'?", "{1} は不明です。'{2}' のことですか"},
	{"* is unknown", "{1} は不明です"},
	{"* is not known", "{1} は不明です"},
	{"* is a text", "{1} は文字列です"},
	{"* cannot be used", "{1} は使えません"},
	{"* is not accepted", "{1} は使えません"},
	{"* has * items", "{2} 件あります"},
	{"a name in it is empty, has a control character or is longer than * bytes", "名前が空か、制御文字を含むか、{1} バイトを超えています"},

	/* ---- what is accepted */
	{"a duration from * to *", "{1} から {2} までの長さ"},
	{"an integer from * to *", "{1} から {2} までの整数"},
	{"a text of * to * bytes", "{1}〜{2} バイトの文字列"},
	{"a text of at most * bytes", "{1} バイト以下の文字列"},
	{"texts of * to * bytes", "{1}〜{2} バイトの文字列"},
	{"a list of at most * texts", "{1} 件以下の文字列"},
	{"an object of at most * texts", "{1} 件以下の名前と値"},
	{"one line of text without control characters", "制御文字を含まない 1 行の文字列"},
	{"text without control characters, but for line breaks and tabs", "改行とタブ以外の制御文字を含まない文字列"},
	{"a text that can be seen", "目に見える文字列"},
	{"at most the interval", "監視間隔以下"},
	{"at most *", "{1} 以下"},
	{"a name for each", "重複しない名前"},
	{"one", "1 つだけ"},
	{"a name of an organization: lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit",
		"組織名（英小文字、数字、'.'、'_'、'-'。先頭は英小文字か数字）"},
	{"lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit", "英小文字、数字、'.'、'_'、'-'（先頭は英小文字か数字）"},
	{"names of channels and groups", "チャネルとグループの名前"},
	{"names of channels, groups and rotas", "チャネル、グループ、当番表の名前"},
	{"codes such as *, and classes such as *", "理由のコード（例：{1}）または分類（例：{2}）"},
	{"a time of the day such as *", "時刻（例：{1}）"},
	{"an IANA name such as *", "IANA のタイムゾーン名（例：{1}）"},
	{"an IANA time zone, such as *", "IANA のタイムゾーン名（例：{1}）"},

	/* ---- targets */
	{"an absolute URL, for example *", "http:// か https:// で始まる URL（例：{1}）"},
	{"the absolute URL where it begins, for example *", "最初のページの URL（例：{1}）"},
	{"a host name or an IPv4 or IPv6 address, for example *", "ホスト名または IP アドレス（例：{1}）"},
	{"host:port or [IPv6 address]:port with a port from 1 to 65535, for example *", "ホスト:ポート または [IPv6 アドレス]:ポート（例：{1}）"},
	{"host, host:port or [IPv6 address]:port (443 if left out), for example *", "ホスト または ホスト:ポート。ポートを省くと 443（例：{1}）"},
	{"a name to look up, for example *; the name server to ask is request.server", "調べる名前（例：{1}）"},
	{"a domain as it is registered, for example *", "登録されているドメイン名（例：{1}）"},
	{"the name that a program has in the probes' own files, for example *", "プローブの設定ファイルにあるプログラム名（例：{1}）"},
	{"* has no host", "{1} にホスト名がありません"},
	{"* has no valid host name or address", "{1} のホスト名または IP アドレスが正しくありません"},
	{"* has no valid IPv6 address between [ and ]", "{1} の [ ] の中が IPv6 アドレスではありません"},
	{"* has something other than a port behind ]", "{1} の ] の後ろがポート番号ではありません"},
	{"* has an IPv6 address without [ ]", "{1} の IPv6 アドレスを [ ] で囲んでください"},
	{"* has no port", "{1} にポート番号がありません"},
	{"* has no valid port", "{1} のポート番号が正しくありません"},
	{"* does not begin with http:// or https://", "{1} が http:// か https:// で始まっていません"},
	{"* is too long", "{1} は長すぎます"},
	{"* contains a space, a control character or a backslash", "{1} に空白、制御文字、バックスラッシュのいずれかが含まれています"},
	{"* has a #fragment, which is never sent to a server", "{1} に # 以降の部分があります。サーバーには送られないため、削除してください"},
	{"the target has a user or password before @: use the header Authorization instead",
		"@ の前にユーザー名かパスワードがあります。代わりに Authorization ヘッダーを使ってください"},
	{"* is no host name or address", "{1} はホスト名でも IP アドレスでもありません"},
	{"* is no name in the DNS", "{1} は DNS の名前ではありません"},
	{"* is no name of a program", "{1} はプログラム名ではありません"},

	/* ---- monitors */
	{"* is not milder than critical (*): the warning must be shorter", "警告の {1} は、重大の {2} より短くしてください"},
	{"* is not milder than critical (*): the warning must be more days", "警告の {1} 日は、重大の {2} 日より長くしてください"},
	{"* is longer than the interval (*)", "{1} は監視間隔（{2}）を超えています"},
	{"* is not below the timeout (*): the check would end before it", "{1} は制限時間（{2}）より短くしてください。その前にチェックが終わります"},
	{"'*' is used by an earlier monitor of this request", "'{1}' は、一覧の中で重複しています"},
	{"'*' is the name of another monitor already", "'{1}' は、すでに別の監視項目の名前です"},
	{"'*' belongs to another monitor already: '*' (*)", "'{1}' は、すでに別の監視項目が使っています"},
	{"'*' is registered already, *", "'{1}' は登録済みです"},
	{"'*': character *, *, is invisible; remove it", "'{1}' の {2} 文字目（{3}）は目に見えません。削除してください"},
	{"there is no organization '*'~; 'quorate org add *' registers it", "組織 '{1}' はありません{2}。'quorate org add {3}' で登録できます"},
	{"no probe of its regions would check it: ~; what opens it is in their probe.yml: *",
		"担当拠点のどのプローブも、これを確認できません。{1}。許可するには、プローブの probe.yml に書きます：{2}"},
	{"no probe of its regions would check it: ~", "担当拠点のどのプローブも、これを確認できません。{1}"},
	{"~, and * more", "{1}、ほか {2} 台"},
	{"* (*) may not contact *, ~", "{1}（{2}）は {3} への接続を許可していません、{4}"},
	{"* (*) may not contact *", "{1}（{2}）は {3} への接続を許可していません"},
	{"* (*) may not connect to port *, ~", "{1}（{2}）はポート {3} への接続を許可していません、{4}"},
	{"* (*) may not connect to port *", "{1}（{2}）はポート {3} への接続を許可していません"},
	{"* (*) checks no more often than every *, ~", "{1}（{2}）の最短の間隔は {3} です、{4}"},
	{"* (*) checks no more often than every *", "{1}（{2}）の最短の間隔は {3} です"},
	{"* would be checked more often than * times a minute, which is the most that all monitors together may; a longer interval helps",
		"{1} へのチェックが、全監視項目の上限である毎分 {2} 回を超えます。間隔を長くしてください"},
	{"all monitors of * would make * checks a minute; at most * are allowed (*)", "{1} へのチェックが毎分 {2} 回になり、上限の {3} 回を超えます"},
	{"organization '*' would have * monitors; its quota is * (*)", "組織 '{1}' の監視項目が {2} 件になり、上限の {3} 件を超えます"},
	{"organization '*' would make * checks a minute; its quota is * (*); a longer interval helps",
		"組織 '{1}' のチェックが毎分 {2} 回になり、上限の {3} 回を超えます。間隔を長くしてください"},
	{"organization '*' has * *, which is its quota (*)", "組織 '{1}' は上限の {2} 件に達しています"},
	{"too many monitors are being tried just now; try again in some seconds", "ほかの確認が進行中です。数秒後にもう一度お試しください"},
	{"the monitor is not paused by hand but disabled by its definition: set 'enabled' to true there",
		"手動の一時停止ではなく、定義で無効になっています。定義の 'enabled' を true にしてください"},

	/* ---- organizations, keys, and who is told */
	{"'*' is a registered organization already", "組織 '{1}' は登録済みです"},
	{"'*' is being changed just now; try again", "'{1}' はほかの人が変更中です。もう一度お試しください"},
	{"this is the last key of role operator that does not expire; make another one first",
		"役割が operator で期限のない、最後のキーです。先に別のキーを作成してください"},
	{"'*' is used already", "'{1}' はすでに使われています"},
	{"the organization has no channel and no group '*'~", "この組織には、チャネルにもグループにも '{1}' がありません{2}"},
	{"the organization has no channel, no rota and no group '*'~", "この組織には、チャネル、当番表、グループのどれにも '{1}' がありません{2}"},
	{"no alert has the reason '*'~", "'{1}' という理由のアラートはありません{2}"},
	{"the rota has no running or future take-over with this id", "この交代はすでに終了しているか、取り消されています"},
	{"group '*' would contain itself", "グループ '{1}' が自分自身を含んでしまいます"},
	{"'*' is no time zone of this system", "'{1}' というタイムゾーンはありません"},
	{"missing: when the time begins, for example *", "開始時刻を入力してください（例：{1}）"},
	{"missing: how long the time lasts, for example *", "長さを入力してください（例：{1}）"},
	{"the route has conditions; the default takes what no other route matches", "条件のあるルートは、ほかに該当しないアラートの送信先にはできません"},
	{"route '*' is the default already", "ほかに該当しないアラートは、すでにルート '{1}' が受け持っています"},
	{"somebody has changed the receivers since revision * was read, and the present one is *; read them again",
		"編集中に、ほかの人が通知先を変更しました。ページを再読み込みしてください"},

	/* ---- alerts */
	{"alert * was closed *, and it is over: a new alert opens when it begins again", "アラート {1} は終了しました。再発すると、新しいアラートになります"},
	{"alert * was closed by hand, by *; reopen it first", "アラート {1} は {2} が手動で終了しました。先に再開してください"},

	/* ---- anywhere */
	{"there is no maintenance with that id, and none under way for a monitor of that name alone; *",
		"この監視項目だけを対象とするメンテナンスはありません。設定のページで終了できます"},
	{"there is no alert '*'", "アラート '{1}' はありません"},
	{"there is no monitor '*'", "監視項目 '{1}' はありません"},
	{"this needs a key of role * or more; this key's role is *", "役割が {1} 以上のキーが必要です。このキーは {2} です"},
	{"this needs an API key, or a session that has not ended", "セッションが終了しました。もう一度ログインしてください"},
	{"the key is not known, or the link was used or is older than two minutes", "キーが登録されていないか、リンクが使用済み、または発行から 2 分を過ぎています"},
	{"single sign-on says that you are '*', who may see nothing here; an operator can change that with 'quorate key add' and its option --user",
		"シングルサインオンで '{1}' として確認されましたが、ここを見る権限がありません。運用担当者が 'quorate key add' の --user で付与できます"},
	{"somebody else is changing *right now; nothing was stored: try again", "ほかの人が同じ監視項目を変更中です。何も保存していません。もう一度お試しください"},
	{"the store cannot be read now", "データベースを読み出せません"},
	{"the store could not commit the change, so nothing was changed: *", "データベースに書き込めないため、何も変更していません：{1}"},

	// clang-format on
};

#define VALUES_MAX 6
struct value {
	const char *text; /* in the sentence */
	size_t size;
	bool translated; /* it has a row of its own */
};

/* Whether TEXT has the form of ENGLISH. VALUES get what stands in the place of each '*' and '~'. */
static bool fits(const char *english, const char *text, struct value *values)
{
	const char *end = text + strlen(text);
	size_t n = strcspn(english, "*~");

	if (strncmp(text, english, n) != 0)
		return false;
	for (text += n, english += n; *english != '\0'; english += n) {
		bool translated = *english++ == '~';
		char words[160] = "";
		const char *next;

		n = strcspn(english, "*~");
		strncat(words, english, n);
		next = english[n] != '\0' ? strstr(text, words) : end - n;
		if (next == NULL || next < text || strncmp(next, words, n) != 0)
			return false;
		*values++ = (struct value){text, (size_t)(next - text), translated};
		text = next + n;
	}
	return text == end;
}

static void add(char **out, const char *text, size_t size)
{
	char *longer = mem_printf("%s%.*s", *out, (int)size, text);

	free(*out);
	*out = longer;
}

static char *translated(const char *text);

/* Returns JAPANESE with VALUES in their places. */
static char *fill(const char *japanese, const struct value *values)
{
	char *out = mem_strdup("");

	for (const char *p = japanese; *p != '\0';) {
		size_t n = strcspn(p, "{");

		add(&out, p, n);
		p += n;
		if (*p == '\0')
			break;
		const struct value *v = &values[p[1] - '1'];
		char *copy = mem_strndup(v->text, v->size);
		char *words = v->translated ? translated(copy) : mem_strdup(copy);

		add(&out, words, strlen(words));
		free(words);
		free(copy);
		p += strlen("{1}");
	}
	return out;
}

/* Returns TEXT in Japanese, or as it is if no row has its form. The caller frees it. */
static char *translated(const char *text)
{
	struct value values[VALUES_MAX];

	for (size_t i = 0; i < ARRAY_LEN(sentences); i++)
		if (fits(sentences[i].english, text, values))
			return fill(sentences[i].japanese, values);
	return mem_strdup(text);
}

static void set_text(json_t *object, const char *name, const char *text)
{
	json_t *value = json_string(text);

	if (value != NULL) /* else a value in it was cut, and is no UTF-8 */
		json_object_set_new(object, name, value);
}

static void translate_member(json_t *object, const char *name)
{
	const char *english = json_string_value(json_object_get(object, name));
	char *japanese = english != NULL ? translated(english) : NULL;

	if (japanese != NULL)
		set_text(object, name, japanese);
	free(japanese);
}

void problem_to_japanese(json_t *document)
{
	json_t *errors = json_object_get(document, "errors"), *first = json_array_get(errors, 0),
	       *error;
	size_t i;

	json_array_foreach (errors, i, error)
		translate_member(error, "message");
	if (first == NULL) {
		translate_member(document, "detail");
		return;
	}
	const char *path = json_string_value(json_object_get(first, "path"));
	char *detail = mem_printf("%s%s%s", path, *path != '\0' ? ": " : "",
		json_string_value(json_object_get(first, "message")));
	set_text(document, "detail", detail);
	free(detail);
}
