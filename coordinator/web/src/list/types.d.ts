// SPDX-License-Identifier: MIT
import type { Api, MonitorHead, Status } from '../types';

export type Figures = Api<'figures'> & Partial<Api<'latest_checks'>>;
export type Reach = NonNullable<Status['notifications']>;
export interface Group {
  id: string;
  title: string;
  members: MonitorHead[];
}
export interface Failure {
  m: MonitorHead;
  why: string;
}
