// SPDX-License-Identifier: MIT
import type { Monitor } from '../types';

export interface Figures {
  id: string;
  response_us: number | null;
  expires_at: string | null;
  hours?: string;
  down_seconds?: number;
  available?: number | null;
}
export interface Reach {
  has_channel: boolean;
  unrouted_monitors: number;
  unrouted_organizations: string[];
  failing_channels: { name: string; since: string; pending: number }[];
}
export interface Group {
  title: string;
  members: Monitor[];
}
export interface Failure {
  m: Monitor;
  why: string;
}
