// SPDX-License-Identifier: MIT
import type { ComponentChildren } from 'preact';
import type { useRefusal } from './form.jsx';
import type { Api } from '../types';

/** The part of JSON Schema that openapi.json uses. */
export interface Schema {
  type?: string | string[];
  description?: string;
  default?: unknown;
  enum?: string[];
  format?: string;
  pattern?: string;
  maxLength?: number;
  maxItems?: number;
  readOnly?: boolean;
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  oneOf?: Schema[];
  /** The member whose value selects a variant, and the variants that have a member. */
  'x-selector'?: string;
  'x-only'?: string[];
  /** Further members of each form. An object has the form whose name is one of its members. */
  'x-forms'?: Record<string, Schema>;
  /** The kind of thing that the value names: color, or one that /choices lists. */
  'x-refers-to'?: string;
  'x-secret'?: boolean;
  'x-secret-only'?: boolean;
}

/** A value whose type is known only from its schema, at run time. */
export type Json = unknown;
export type JsonObject = Record<string, Json>;

export type Refusal = ReturnType<typeof useRefusal>;

export interface ControlProps<T = Json> {
  schema: Schema;
  label: string;
  hint?: string;
  required?: boolean;
  value: T;
  /** undefined removes the member. */
  write: (value: T) => void;
  error?: string;
  /** A reference offers what an object of this organization can use. SELF is that object, which cannot contain or depend on itself. */
  organization?: string;
  self?: string;
  actions?: PickerProps['actions'];
}

/** An entry of a picker. NOTE is shown beside the text, and is searched too. ALIASES are other names, which are only searched. */
export interface Option extends Pick<Choice, 'value' | 'text' | 'note'> {
  type?: Choice['type'];
  aliases?: string[];
  /** It is listed only by a search. */
  unusual?: boolean;
}
type Choice = Api<'choices'>['items'][number];

export interface Found {
  items: Option[];
  more: boolean;
}

export interface PickerProps extends Pick<ReferenceKind, 'nameOf' | 'acceptsText' | 'creates' | 'explain'> {
  label: string;
  attributes?: { 'aria-required'?: boolean };
  /** Either all options, or a function that searches them. A new function repeats the search. */
  options?: Option[];
  search?: (text: string) => Promise<Found>;
  /** With MULTIPLE, a list. A value that is not among the options stays until it is removed. */
  value: Json;
  write: (value: string | string[] | undefined) => void;
  multiple?: boolean;
  /** Entries at the end of the list, such as "New person…". TEXT is what was typed, unless an option has that name. */
  actions?: (text: string) => { text: string; note?: string; onSelect: () => void }[];
  placeholder?: string;
  /** Is shown if there are no options. */
  none?: string;
}

export interface ReferenceKind {
  /** Shows a stored value, without a request. */
  nameOf?: (value: string) => string;
  /** A stored value may also be the text of an option. */
  acceptsText?: boolean;
  /** Whether a typed text may become a new value. */
  creates?: (text: string) => boolean;
  /** Why a typed text cannot be taken, and what to enter instead; empty if there is nothing particular to say. */
  explain?: (text: string) => string;
  /** Keys of the catalogue, for an empty input and for an empty list. */
  placeholder?: string;
  none?: string;
}

/** Fields are named by their path without indexes, such as steps.expect.status. */
export interface FormOptions {
  /** Shown unfolded, in this order. The default is all fields. */
  first?: string[];
  /** Folded parts, by the key of their title. The remaining fields are under "More options". */
  parts?: Record<string, string[]>;
  omit?: string[];
  /** One field that accepts any name takes the place of `name` and `title`. */
  naming?: import('./name_field.jsx').NameOptions;
  /** Called as functions while the form is rendered: return an element of a component to use hooks. */
  controls?: Record<string, (props: ControlProps & { refusal: Refusal }) => ComponentChildren>;
  /** Labels and help are looked up as l_WORDS.PATH and h_WORDS.PATH first. The default is the name of the schema. */
  words?: string;
  /** What precedes the paths in errors, such as routes[2]. */
  at?: string;
  /** The organization whose objects are offered, if the value does not name one. */
  organization?: string;
  /** The id of the stored object; the default is the name in the form. */
  self?: string;
}
