// SPDX-License-Identifier: MIT
// The home page: what is down, since when, whether somebody is on it, and all monitors.
import { computed } from '@preact/signals';
import { Activity, RadioTower } from 'lucide';
import { may } from '../api.js';
import { low, number, t } from '../i18n.js';
import { MonitorList } from '../list/list.jsx';
import { isNamed, organizationTitle } from '../organizations.js';
import { where } from '../place.js';
import { RegionTrouble } from '../regions/trouble.jsx';
import { SharedPlaces } from '../shared_places.jsx';
import { Steps } from '../start/steps.jsx';
import { monitors, probes, ready, status } from '../store.js';
import { StateIcon } from '../ui/badge.jsx';
import { Empty } from '../ui/empty.jsx';
import { Icon } from '../ui/icon.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Attention } from './attention.jsx';
import { FailoverWarnings } from './failover.jsx';
import { isFiltered, query, scope } from './filter.js';
import { STATES, countStates, headline } from './headline.js';
import { Reloads } from './reloads.jsx';
import { probedRegions } from '../one_seat/one_seat.js';

const total = computed(() => countStates(monitors.value));
const counts = computed(() => (scope.value === monitors.value ? total.value : countStates(scope.value)));

/** @param {{ state: string, n: number }} props */
function Count({ state, n }) {
  const isOn = query('state') === state;
  return (
    <a class="count" aria-current={isOn || undefined} href={where({ state: isOn ? '' : state })}>
      <StateIcon state={state} size={14} />
      <b>{number(n)}</b> {low(state)}
    </a>
  );
}

function Voters() {
  const all = status.value?.probes;
  if (!all) return null; // a customer's key does not get them
  const silent = probes.value.filter((p) => p.standing !== 'voting').map((p) => p.name);
  return (
    <a class={all.voting < all.total ? 'voters t-degraded' : 'voters'} href="/probes">
      <Icon of={RadioTower} size={14} />
      {t('votes_now', { n: all.voting, of: all.total })}
      {silent.length > 0 && silent.length < 4 && ` · ${t('probes_ill', { names: silent.join(', ') })}`}
    </a>
  );
}

function Counts() {
  const outside = (total.value.down ?? 0) - (counts.value.down ?? 0);
  return (
    <p class="counts">
      {STATES.filter((state) => counts.value[state]).map((state) => (
        <Count key={state} state={state} n={counts.value[state]} />
      ))}
      {outside > 0 && (
        <a class="t-down" href="/">
          {t('elsewhere', { n: number(outside) })}
        </a>
      )}
      <Voters />
    </p>
  );
}

export function Overview() {
  if (ready.value && !monitors.value.length)
    return (
      <>
        <PageHeader title={t('nothing')} />
        <Attention />
        {may('editor') ? <Steps /> : <Empty icon={Activity} text={t('home_empty')} />}
      </>
    );
  const org = query('org');
  return (
    <div class="home">
      <PageHeader
        title={<span aria-live="polite">{headline(scope.value)}</span>}
        description={isNamed(org) && <bdi>{organizationTitle(org)}</bdi>}
      />
      {ready.value ? (
        <>
          <Counts />
          {probedRegions.value > 1 && <RegionTrouble />}
          <Attention />
          <FailoverWarnings />
          <Reloads />
          <SharedPlaces places={status.value?.shared_places} />
          {!isFiltered.value && <Steps />}
          <MonitorList />
          {probedRegions.value === 1 && may('operator') && (
            <p class="more-regions quiet">
              {t('more_regions')} <a href="/probes">{t('step_probes')}</a>
            </p>
          )}
        </>
      ) : (
        <Loading rows={8} />
      )}
    </div>
  );
}
