<script setup lang="ts">
/**
 * The incidents of one cluster at the moment of the time bar, with its silences and rules. `?incident=ID` goes to that
 * card; `&silence` also opens the form for it.
 */
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQuery } from 'vue-router'
import { BellOff, CalendarClock } from 'lucide-vue-next'
import type { Incident } from '../../../../contract/incidents'
import { useClusters, useDerivation, useFailure, useIncidents, useSilences, useTime } from '../../composables'
import ClusterGlance from '../../composables/drawing/ClusterGlance.vue'
import { useClusterIncidents } from '../../composables/incidents/useClusterIncidents'
import type { Asking } from '../../composables/sandbox/membership'
import MemberDialog from '../../composables/sandbox/MemberDialog.vue'
import { useSandbox } from '../../composables/sandbox/useSandbox'
import { Button, FailureNotice, LoadingState, Segmented } from '../../ui'
import AlertsNow from './AlertsNow.vue'
import Band from './Band.vue'
import Cards from './Cards.vue'
import Receivers from './Receivers.vue'
import RuleTable from './RuleTable.vue'
import SilenceForm from './SilenceForm.vue'
import SilenceList from './SilenceList.vue'

const props = defineProps<{ clusterId: string }>()
const VIEWS = ['open', 'past', 'silences', 'rules'] as const
const SPARSE_LINES_MAX = 3
const { t } = useI18n()
const tellFailure = useFailure()
const router = useRouter()
const time = useTime()
const clusters = useClusters()
const incidents = useIncidents()
const allSilences = useSilences()
const derivation = useDerivation(() => props.clusterId)
const sandbox = useSandbox(props.clusterId)
const { open, past, lone, alerts, hasAlerts, isRead, failure } = useClusterIncidents(props.clusterId)
const info = computed(() => clusters.byId(props.clusterId))
const asking = ref<Asking | null>(null)
const nameOf = (id: string): string => derivation.value?.topology.nodes.find((node) => node.id === id)?.name ?? id
const silences = computed(() =>
  allSilences.of(props.clusterId).filter(({ createdAtMs }) => createdAtMs <= (time.viewMs ?? Infinity)),
)

const view = ref<(typeof VIEWS)[number]>('open')
const views = computed(() => {
  const counts = {
    open: incidents.countOf(props.clusterId),
    past: 0,
    silences: silences.value.filter(({ untilMs }) => untilMs > time.atMs).length,
    rules: 0,
  }
  return VIEWS.map((value) => ({ value, text: `${t(`incidents.views.${value}`)} ${counts[value] || ''}`.trim() }))
})
/** With little to list, the drawing takes the room below the lists instead of that beside them. */
const isSparse = computed(
  () =>
    view.value === 'silences' ||
    (view.value !== 'rules' &&
      past.value.length <= SPARSE_LINES_MAX &&
      (view.value === 'past' || open.value.length + lone.value.length === 0)),
)
const chosen = shallowRef<{ readonly id: string } | null>(null)
function choose(id: string): void {
  view.value = 'open'
  chosen.value = { id }
}

/** What the form begins with; null while no silence is being written. */
const form = shallowRef<{
  readonly members?: readonly string[]
  readonly rule?: string | null
  readonly planned?: boolean
} | null>(null)
const draft = shallowRef<{ fromMs: number; untilMs: number } | null>(null)
let opener: HTMLElement | null = null
function write(wanted: typeof form.value): void {
  opener = document.activeElement?.closest('article') ?? (document.activeElement as HTMLElement | null)
  form.value = wanted
}
function close(): void {
  form.value = null
  opener?.focus()
}
/**
 * Where one rule is all of it, only that rule is offered: a silence for a certificate must not hide that its member
 * dies.
 */
function silence({ clusterId, nodeIds, alertIds, cause }: Incident): void {
  // The members of a store are none of this cluster's.
  if (clusterId !== props.clusterId) return write({})
  const codes = new Set(alerts.value.filter(({ id }) => alertIds.includes(id)).map(({ code }) => code))
  write({ members: nodeIds, rule: codes.size === 1 && codes.has(cause) ? cause : null })
}
watch(
  () => time.isLive,
  () => (form.value = null),
)

function follow({ incident: id, silence: wanted }: LocationQuery): void {
  if (typeof id !== 'string') return
  const incident = [...incidents.of(props.clusterId), ...lone.value].find((each) => each.id === id)
  if (incident && incident.sinceMs > (time.viewMs ?? Infinity)) time.goLive()
  if (incident && wanted !== undefined && time.isLive) silence(incident)
  else choose(id)
}
follow(useRoute().query)
// Also when the address stays the same: the second notification of an incident leads to the same card.
onScopeDispose(router.afterEach(({ query }) => follow(query)))
</script>

<template>
  <div class="incidents">
    <div class="bar">
      <Segmented v-model="view" :label="t('incidents.title')" :options="views" @update:model-value="chosen = null" />
      <template v-if="time.isLive">
        <Button size="s" @press="write({})"
          ><template #icon><BellOff :size="13" aria-hidden="true" /></template>{{ t('incidents.newSilence') }}</Button
        >
        <Button size="s" @press="write({ planned: true })"
          ><template #icon><CalendarClock :size="13" aria-hidden="true" /></template>{{ t('incidents.plan') }}</Button
        >
      </template>
    </div>
    <FailureNotice v-if="failure" :words="tellFailure(failure)" :title="t('incidents.unavailable')" />
    <Band
      v-if="view !== 'rules'"
      :incidents="[...open, ...past]"
      :silences="silences"
      :draft="form && draft"
      @choose="choose($event.id)"
    />
    <div class="columns" :class="[view, { sparse: isSparse }]">
      <div class="column wide">
        <RuleTable v-if="view === 'rules'" :cluster-id="clusterId" />
        <SilenceList v-else-if="view === 'silences'" :cluster-id="clusterId" with-past />
        <Cards
          v-else-if="isRead || open.length + lone.length > 0"
          :key="view"
          v-model:chosen="chosen"
          :cluster-id="clusterId"
          :is-read="isRead"
          :only-past="view === 'past'"
          :open="open"
          :lone="lone"
          :past="past"
          :alerts="alerts"
          :name-of="nameOf"
          @silence="silence"
          @refill="asking = { kind: 'refill', nodeId: $event }"
        />
        <LoadingState v-else-if="!failure" />
      </div>
      <div class="column">
        <SilenceForm
          v-if="form"
          :key="JSON.stringify(form)"
          :cluster-id="clusterId"
          v-bind="form"
          @draft="draft = $event"
          @close="close"
        />
        <Receivers v-if="view === 'rules'" :cluster-id="clusterId" />
        <template v-else>
          <SilenceList v-if="view !== 'silences'" :cluster-id="clusterId" />
          <AlertsNow v-if="!form && isRead" :cluster-id="clusterId" :alerts="alerts" :is-loading="!hasAlerts" />
          <ClusterGlance
            v-if="info && !form && !isSparse"
            class="glance"
            :cluster="info"
            :heading="t('incidents.drawing')"
            @open="router.push({ name: 'topology', params: { clusterId } })"
          />
        </template>
      </div>
    </div>
    <ClusterGlance
      v-if="info && isSparse"
      class="glance"
      :cluster="info"
      :heading="t('incidents.drawing')"
      @open="router.push({ name: 'topology', params: { clusterId } })"
    />
    <MemberDialog
      v-model="asking"
      :sandbox="sandbox"
      :cluster="info?.name ?? ''"
      :critical="info?.critical ?? false"
      :members="derivation?.topology.nodes ?? []"
    />
  </div>
</template>

<style scoped>
.incidents {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-height: 100%;
  padding: var(--space-2) var(--space-4) var(--space-3);
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.bar > :deep(:first-child) {
  margin-right: auto;
}
.columns {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  gap: var(--space-3);
}
.column {
  display: flex;
  flex: 1 1 330px;
  flex-direction: column;
  gap: var(--space-3);
  min-width: 0;
}
.column > :last-child {
  flex-grow: 1;
}
.sparse {
  flex: none;
}
.incidents .glance {
  display: grid;
  flex: 1 0 240px;
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  max-height: 60vh;
  contain: size;
}
.wide {
  flex: 6 1 520px;
}
.rules .wide {
  flex-basis: 860px;
}
</style>
