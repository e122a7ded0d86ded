// SPDX-License-Identifier: MIT
import type { Json } from '../forms/types';

export type List = 'channels' | 'groups' | 'routes' | 'rotas' | 'people' | 'senders';

export type Way = 'email' | 'sms' | 'phone';

export interface Contact extends Partial<Record<Way, string>> {
  name: string;
  title?: string;
  channels?: string[];
}

export type Sender = { name: string } & Record<string, Json>;

export interface Route {
  name: string;
  to: string[];
  after?: string;
  then?: { after: string; to: string[] }[];
  default?: boolean;
  organizations?: string[];
  services?: string[];
  labels?: Record<string, string>;
  kinds?: string[];
  severities?: string[];
  reasons?: string[];
  every?: string[];
  at?: string;
  for?: string;
}

export interface Shift {
  who: string;
  from: string;
  to: string;
}

export interface Rota {
  name: string;
  members: string[];
  exceptions?: (Shift & { id?: string })[];
}

export interface RotaState extends Rota {
  organization: string;
  on_call: Shift;
  next: Shift;
  shifts: Shift[];
}

/** To whom the alerts of an organization go. SOURCES is keyed by LIST/NAME. */
export interface Receivers {
  organization: string;
  revision: number;
  channels: ({ name: string } & Record<string, Json>)[];
  groups: { name: string; members: string[] }[];
  routes: Route[];
  rotas: Rota[];
  people: Contact[];
  senders: Sender[];
  sources?: Record<string, string>;
}

export interface ChannelState {
  name: string;
  type: string | null;
  pending: number;
  problem: string | null;
  since: string | null;
  stopped: boolean;
  /** For editors only. */
  recipients?: string[];
}

export interface DeadLetter {
  key: string;
  channel: string;
  created_at: string;
  last_error: string | null;
}
