// SPDX-License-Identifier: MIT
export interface Columns {
  p50_us: (number | null)[];
  p95_us: (number | null)[];
}
export interface Band {
  state: string;
  from: string;
  to: string;
}
export interface Graph {
  title?: string;
  from: string;
  to: string;
  first_step: string;
  step_s: number;
  warning_us: number | null;
  critical_us: number | null;
  regions: (Columns & { region: string | null; title: string | null })[];
  phases: (Columns & { phase: string })[];
  states: Band[];
}
/** One series of the chart, in milliseconds. */
export interface Line {
  key: string;
  label: string;
  colour: number;
  values: (number | null)[];
}
/** What the viewer has chosen, as the query of the URL has it; an empty text is the default. */
export type View = Record<'from' | 'to' | 'region' | 'phase' | 'percentile', string>;
export interface SharedGraph {
  id: string;
  monitor: string;
  title: string;
  last?: string;
  from?: string;
  to?: string;
  expires_at?: string;
  by?: string;
}
export interface Job {
  address: string;
  running: boolean;
  due_at: string | null;
  alert_at: string | null;
  ended_at: string | null;
  ran_ms: number | null;
  output: string | null;
}
