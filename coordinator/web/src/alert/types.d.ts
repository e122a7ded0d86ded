// SPDX-License-Identifier: MIT
import type { Alert, Vote } from '../types';

/** The durations of the phases of a check, such as connect_us. */
export interface Timed {
  verdict: string | null;
  phases?: Record<string, number | null> | null;
}
export interface Delivery {
  channel: string;
  event: string;
  at: string;
  state: string;
  confirmed: boolean;
  attempts: number;
  error: string | null;
}
export interface Whole extends Alert {
  monitor: { id: string; name: string; type: string; target?: string; memo?: string } | null;
  muted_until?: string;
  votes?: (Vote & Timed)[];
}
export interface Objective {
  organization: string;
  target: string;
  monitors?: string[];
  services?: string[];
  labels?: Record<string, string>;
  match?: 'any' | 'all';
  standing: { budget: { seconds: number; left_seconds: number } } | null;
}
