// SPDX-License-Identifier: MIT
export interface Notice {
  id: string;
  title: string;
  texts: { at: string; text: string }[];
  ended_at?: string;
}
export interface Page {
  name: string;
  url: string;
  private?: boolean;
  email_channel?: string;
  components: { name: string }[];
  notices?: Notice[];
}
export interface Subscriber {
  id: string;
  address: string;
  created_at: string;
}
