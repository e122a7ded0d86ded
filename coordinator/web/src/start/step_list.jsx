// SPDX-License-Identifier: MIT
// The steps of a first visit. Each is ticked when the coordinator shows that it is done.
import { signal } from '@preact/signals';
import { useLive } from '../answer.js';
import { FIRST_KEY, get, getAll, may, session } from '../api.js';
import { t } from '../i18n.js';
import { knowsTimeZones, ownOrganization, timeZoneOf } from '../organizations.js';
import { monitors, probes, ready } from '../store.js';

export { FirstMonitor } from './first_monitor.jsx';

/** A quorum tolerates a faulty region from this number on. */
const REGIONS = 3;
const dismissed = signal(localStorage.getItem('steps') === 'dismissed');

function dismiss() {
  localStorage.setItem('steps', 'dismissed');
  dismissed.value = true;
}

/** Shown until all steps are done or the viewer dismisses them, and always while there is no monitor. */
export function StepList() {
  const wanted = ready.value && may('editor') && !(dismissed.value && monitors.value.length > 0);
  const channels = useLive(async () => (wanted ? get('/channels') : null), [wanted]).value?.items;
  const isNameless = wanted && may('admin') && session.value?.name === FIRST_KEY;
  const keys = useLive(async () => (isNameless ? getAll('/keys') : null), [isNameless]).value;
  if (!wanted || !channels || (isNameless && !keys) || !knowsTimeZones()) return null;
  const regions = new Set(probes.value.filter((p) => p.standing === 'voting').map((p) => p.region)).size;
  // A probe that is down later does not bring the steps back.
  const joined = new Set(probes.value.filter((p) => p.standing !== 'never-seen').map((p) => p.region)).size;
  const steps = [
    {
      href: '/notifications?owner=1',
      text: t('step_owner'),
      hint: t('step_owner_hint'),
      done: false,
      mine: isNameless && !keys?.some((key) => key.holder === 'person' && key.role === 'admin' && key.name !== FIRST_KEY),
      optional: true,
      stays: true,
    },
    {
      href: '/probes',
      text: t('step_probes'),
      hint: t('step_probes_hint', { n: regions, of: REGIONS }),
      done: joined === 1 || joined >= REGIONS, // with one, the overview says what more would add
      mine: may('operator'),
    },
    { href: '/new', text: t('first'), hint: t('step_monitor_hint'), done: monitors.value.length > 0, mine: true },
    {
      href: '/notifications?zone=1',
      text: t('step_zone'),
      hint: t('step_zone_hint'),
      done: Boolean(timeZoneOf(ownOrganization.value)),
      mine: may('operator'),
      optional: true,
    },
    { href: '/notifications', text: t('step_channel'), hint: t('step_channel_hint'), done: channels.length > 0, mine: true },
  ].filter((step) => step.mine);
  // An installation that works with UTC does not get the steps back for that alone.
  const works = monitors.value.length > 0 && steps.every((step) => step.done || step.optional),
    shown = steps.filter((step) => !works || step.stays);
  if (shown.length === 0) return null;
  return (
    <section class="first-steps" aria-label={t('step_all')}>
      <ol>
        {shown.map(({ href, text, hint, done }) => (
          <li key={href} class={done ? 'done' : undefined}>
            <a href={href}>{text}</a>
            <small>{done ? t('step_done') : hint}</small>
          </li>
        ))}
      </ol>
      {monitors.value.length > 0 && (
        <button type="button" onClick={dismiss}>
          {t('step_dismiss')}
        </button>
      )}
    </section>
  );
}
