// SPDX-License-Identifier: MIT
// Chooses the columns of the list. Each region gets one if all fit; otherwise they share one.
import { computed, signal } from '@preact/signals';
import { probedRegionNames } from '../one_seat/one_seat.js';
import { severalOrganizations } from '../organizations.js';
import { place } from '../place.js';
import { COLUMNS, REGIONS_COLUMN, regionColumn } from './columns.jsx';
import { grouping, sort } from './view.js';
/** @import { Column } from './columns.jsx' */

/** The pixels that list.css gives these columns, with their gap. */
const WIDTHS = { region: 88, regions: 212, organization: 132, type: 96, response: 88, expires: 88 };
const ALWAYS_PX = 730; // the margins, and the columns that are always there, with 160 for the name
const NAME_MORE_PX = 60; // the name gets these before the type or the response time is shown
const PAGE_MAX_PX = 1264;
const NARROW_PX = 1100; // up to here, list.css hides the organization, the type and the expiry
const PHONE_PX = 900;

const width = signal(innerWidth);
addEventListener('resize', () => {
  width.value = innerWidth;
});
export const isPhone = computed(() => width.value <= PHONE_PX);
const isWall = computed(() => place.value.searchParams.has('wall'));
const hasOrganization = computed(() => severalOrganizations.value && grouping.value !== 'organization');

/** The pixels that are left for the regions, the type and the response time. */
const room = computed(() => {
  const others = width.value > NARROW_PX ? WIDTHS.expires + (hasOrganization.value ? WIDTHS.organization : 0) : 0;
  return Math.min(width.value, PAGE_MAX_PX) - ALWAYS_PX - others;
});

/** As text, so that a resize that changes no column draws nothing again. A wall screen has no headings, so its rows name the regions. */
const ownColumns = computed(() => {
  const names = probedRegionNames.value,
    fit = names.length > 1 && !isPhone.value && !isWall.value && names.length * WIDTHS.region <= room.value;
  return fit ? names.join(' ') : '';
});
export const hasRegions = computed(() => probedRegionNames.value.length > 1);

/** The columns by which the list can be sorted. */
export const sortable = computed(() =>
  COLUMNS.flatMap((c) => {
    if (c.id === 'organization' && !hasOrganization.value) return [];
    if (c.id !== 'state' || !hasRegions.value) return [c];
    return [c, ...(ownColumns.value ? ownColumns.value.split(' ').map(regionColumn) : [REGIONS_COLUMN])];
  }),
);

/** The ids of the columns that make room for the regions. The median response time goes first if each region shows its own. */
const omitted = computed(() => {
  if (!hasRegions.value || width.value <= PHONE_PX || isWall.value) return '';
  let left = room.value - NAME_MORE_PX - (ownColumns.value ? probedRegionNames.value.length * WIDTHS.region : WIDTHS.regions);
  /** @type {('type' | 'response')[]} */
  const wanted = ownColumns.value && width.value > NARROW_PX ? ['type', 'response'] : ['response', 'type'];
  const isOmitted = (/** @type {'type' | 'response'} */ id) => {
    left -= WIDTHS[id];
    return left < 0 && sort.value.replace('-', '') !== id;
  };
  return wanted.filter(isOmitted).join(' ');
});

/** @type {import('@preact/signals').ReadonlySignal<Column[]>} */
export const columns = computed(() => sortable.value.filter((c) => !omitted.value.split(' ').includes(c.id)));
