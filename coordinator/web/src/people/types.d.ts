// SPDX-License-Identifier: MIT
export interface Invitation {
  id: string;
  name: string;
  role: string;
  organizations: string[] | null;
  wall: boolean;
  until: string;
  key_expires_at?: string;
  networks?: string[];
  url?: string;
}

export interface ListedSession {
  id: string;
  name: string;
  kind: 'short' | 'long' | 'wall';
  device: string | null;
  created_at: string;
  used_at: string;
  until: string | null;
  current: boolean;
}

export interface Person {
  name: string;
  registered: { what: string; name: string }[];
  alerts: unknown[];
  changes: unknown[];
}
