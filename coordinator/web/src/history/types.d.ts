// SPDX-License-Identifier: MIT
import type { Api, Item } from '../types';

export type Columns = Pick<Item<Graph, 'regions'>, 'p50_us' | 'p95_us'>;
export type Band = Item<Graph, 'states'>;
export type Graph = Api<'graph'>;
/** One series of the chart, in milliseconds. */
export interface Line {
  key: string;
  label: string;
  colour: number;
  values: (number | null)[];
  /** The number of failed checks in each step, if there are any. */
  failed?: number[];
}
/** What the viewer has chosen, as the query of the URL has it; an empty text is the default. */
export type View = Record<'from' | 'to' | 'region' | 'phase' | 'percentile', string>;
export type SharedGraph = Api<'shared_graph'>;
export type Job = Api<'job'>;
