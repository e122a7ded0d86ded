// SPDX-License-Identifier: MIT
/*
 * A day's work with the API, by a client that was generated from openapi.json: it registers a monitor for a target that is down, reads why
 * there is an alert, acknowledges it, and removes the monitor. Prints what it saw as JSON.
 * Usage: program.js URL TARGET, with the API key in QUORATE_API_KEY.
 */
import { setTimeout as sleep } from "node:timers/promises";
import createClient from "openapi-fetch";
import type { components, paths } from "./quorate.js";

type Alert = components["schemas"]["alert"];
type Problem = components["schemas"]["problem"];

const [url, target] = process.argv.slice(2);
const key = process.env["QUORATE_API_KEY"];
if (!url || !target || !key) throw new Error("usage: QUORATE_API_KEY=… program.js URL TARGET");
const quorate = createClient<paths>({ baseUrl: url, headers: { Authorization: `Bearer ${key}` } });

/** The data of an answer; an error with the server's own sentence when it has none. */
function must<T>(answer: { data?: T; error?: Problem }): T {
  if (answer.data === undefined) throw new Error(answer.error?.detail ?? "no answer");
  return answer.data;
}

async function alertOf(monitor: string): Promise<Alert> {
  for (let tries = 0; tries < 300; tries++) {
    const list = must(await quorate.GET("/api/v1/alerts", { params: { query: { monitor, state: "open", kind: "down" } } }));
    const [first] = list.items;
    if (first) return first;
    await sleep(100);
  }
  throw new Error("no alert has opened");
}

const made = must(
  await quorate.POST("/api/v1/monitors", {
    body: { name: "generated", type: "tcp", target, interval: "1s", timeout: "1s", quorum: { seats: 3 }, labels: { made: "by-a-client" } },
  }),
);
const found = must(await quorate.GET("/api/v1/monitors", { params: { query: { label: "made=by-a-client", limit: 10 } } }));
const path = { monitor: made.id };
const alert = await alertOf(made.id);
const explanation = must(await quorate.GET("/api/v1/monitors/{monitor}/explain", { params: { path } }));
const acknowledged = must(
  await quorate.POST("/api/v1/alerts/{alert}/ack", { params: { path: { alert: alert.case } }, body: { comment: "seen by a program" } }),
);
const removed = await quorate.DELETE("/api/v1/monitors/{monitor}", { params: { path } });
const gone = await quorate.GET("/api/v1/monitors/{monitor}", { params: { path } });

console.log(
  JSON.stringify({
    found: found.items.map((monitor) => monitor.id === made.id),
    said: explanation.votes.map((vote) => vote.reason),
    sentence: explanation.sentence,
    state: acknowledged.state,
    comments: acknowledged.comments?.map((comment) => comment.text),
    removed: removed.response.status,
    gone: gone.error?.status,
  }),
);
