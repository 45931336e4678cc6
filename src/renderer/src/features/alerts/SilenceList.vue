<script setup lang="ts">
/**
 * Lists the active and scheduled silences of a cluster, or of all, at the selected time. `withPast` adds the expired
 * ones, and the alerts that each silence currently mutes.
 */
import { computed, nextTick, shallowRef, useTemplateRef } from 'vue'
import { BellOff } from 'lucide-vue-next'
import { personOf } from '#contract/approvals'
import { isMaintenance, silenceEndMs, type Silence } from '#contract/silences'
import { siteOf } from '#contract/sites'
import {
  useAccess,
  useAlerts,
  useClusters,
  useMoments,
  useMessageFormatter,
  useSilences,
  useTime,
  useToasts,
} from '../../composables'
import { Button, EmptyState, LoadingState, Panel } from '../../ui'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import { locale, tr } from '../../ui/i18n'
import { shortTime } from './silence-draft'
import SilenceForm from './SilenceForm.vue'
import { useRuleLabels } from './useRuleLabels'

const props = defineProps<{ clusterId?: string | undefined; withPast?: boolean }>()
const access = useAccess()
const ruleLabels = useRuleLabels()
const [time, silences, toasts, alerts, formatMessage] = [
  useTime(),
  useSilences(),
  useToasts(),
  useAlerts(),
  useMessageFormatter(),
]
const [clusters, moments] = [useClusters(), useMoments()]
const edited = shallowRef<string | null>(null)
const list = useTemplateRef<HTMLElement>('list')

/** The cluster whose members and rules the silence is shown with. */
const homeOf = ({ id, clusterId }: Silence): string =>
  clusterId ?? props.clusterId ?? clusters.list?.find((each) => siteOf(each.id) === siteOf(id))?.id ?? ''
const nameOf = (silence: Silence, member: string): string =>
  moments.membersOf(homeOf(silence)).find(({ nodeId }) => nodeId === member)?.name ?? member
function rowOf(silence: Silence, isOver: boolean) {
  const { clusterId, members, rule, fromMs, untilMs } = silence
  const isPlanned = isMaintenance(silence) && fromMs > time.atMs
  const times = {
    from: shortTime(fromMs, time.nowMs, locale.value),
    until: shortTime(untilMs, time.nowMs, locale.value),
  }
  const isDisabled = silence.enabled === false
  const facts = [
    isOver
      ? tr`ended ${times.until}`
      : isMaintenance(silence)
        ? tr`maintenance ${times.from} to ${times.until}`
        : tr`until ${times.until}`,
    clusterId === null ? tr`all clusters` : !props.clusterId && clusters.nameOf(clusterId),
    members.map((member) => nameOf(silence, member)).join(', ') || tr`all members`,
    rule === null ? tr`all rules` : ruleLabels.title(rule),
    ...new Set([silence.createdBy, silence.changedBy].map((by) => by && personOf(by))),
  ]
  const open = props.withPast && time.isLive && !isOver && !isPlanned && !isDisabled ? (alerts.active ?? []) : []
  const quiet = open.filter(
    (alert) =>
      alert.phase === 'firing' &&
      alert.clusterId === (props.clusterId ?? alert.clusterId) &&
      siteOf(alert.clusterId) === siteOf(silence.id) &&
      silenceEndMs([silence], alert) !== null,
  )
  const isAllowed =
    clusterId === null ? access.canAllBeside('operate', homeOf(silence)) : access.can('operate', clusterId)
  return { silence, isPlanned, isOver, isAllowed, quiet, facts: facts.filter(Boolean).join(' · ') }
}
const rows = computed(() => {
  // The window's clock moves once a second. The part of a silence that a change has just ended is over already.
  const atMs = time.viewMs ?? time.atMs + 1_000
  const unexpired = silences
    .unexpiredAt(props.clusterId, atMs, { withDisabled: true })
    .filter(
      ({ createdAtMs, beganAtMs, fromMs }) =>
        (beganAtMs === undefined ? createdAtMs : fromMs) <= (time.viewMs ?? Infinity),
    )
  const expired = props.withPast ? silences.of(props.clusterId).filter(({ untilMs }) => untilMs <= atMs) : []
  return [...unexpired.map((each) => rowOf(each, false)), ...expired.map((each) => rowOf(each, true))]
})
/** Without `withPast`, hidden until it has a row. It then stays, since it may hold the focus. */
const isShown = computed<boolean>((wasShown) => wasShown === true || props.withPast || rows.value.length > 0)

/** Moves the focus to the list, because the focused button has been removed. */
async function backToList(): Promise<void> {
  edited.value = null
  await nextTick()
  list.value?.focus()
}
async function end(silenceId: string): Promise<void> {
  const ended = await silences.end(silenceId)
  if (ended.ok) await backToList()
  else toasts.fail(tr`Could not end the silence`, ended.error)
}
</script>

<template>
  <Panel v-if="isShown" :heading="tr`Silences and maintenance`">
    <template #tools><slot /></template>
    <div ref="list" tabindex="-1">
      <LoadingState v-if="silences.all === null" />
      <EmptyState
        v-else-if="rows.length === 0 && withPast"
        :icon="BellOff"
        :title="tr`No silences, and no maintenance is scheduled.`"
        :text="
          tr`A silence suppresses notifications for a cluster, member or rule until a time that you set. The alerts are still recorded.`
        "
      />
      <p v-else-if="rows.length === 0" class="faint">{{ tr`No silences, and no maintenance is scheduled.` }}</p>
      <ul v-else>
        <li v-for="{ silence, isPlanned, isOver, isAllowed, quiet, facts } of rows" :key="silence.id">
          <SilenceForm
            v-if="edited === silence.id"
            :cluster-id="homeOf(silence)"
            :replaces="silence"
            :planned="isPlanned"
            @close="backToList"
          />
          <div class="words" :class="{ planned: isPlanned, over: isOver }">
            <strong
              ><span translate="no">{{ silence.reason }}</span> <DisabledBadge v-if="silence.enabled === false"
            /></strong>
            <small>{{ facts }}</small>
            <p v-for="alert of quiet" :key="alert.id">
              {{ tr`Silences: ${formatMessage(alert.sentence)}` }}
            </p>
          </div>
          <template v-if="time.isLive && !isOver && isAllowed">
            <Button
              size="s"
              variant="quiet"
              :aria-label="`${tr`Edit`}: ${silence.reason}`"
              @press="edited = silence.id"
              >{{ tr`Edit` }}</Button
            >
            <ResourceActions
              v-if="!siteOf(silence.id)"
              kind="silence"
              variant="quiet"
              has-editor
              :entry="{ ...silence, name: silence.reason }"
            />
            <Button size="s" variant="quiet" :aria-label="`${tr`End`}: ${silence.reason}`" @press="end(silence.id)">{{
              tr`End`
            }}</Button>
          </template>
        </li>
      </ul>
    </div>
  </Panel>
</template>

<style scoped>
ul {
  margin: 0;
  padding: 0;
  list-style: none;
}
li {
  display: flex;
  flex-wrap: wrap;
  justify-content: flex-end;
  align-items: center;
}
li + li {
  margin-top: var(--space-2);
  padding-top: var(--space-2);
  border-top: 1px solid var(--line);
}
.words {
  flex: 1 1 280px;
  display: grid;
  padding-left: var(--space-2);
  border-left: 3px solid var(--state-unknown);
  overflow-wrap: anywhere;
}
.planned {
  border-left-color: var(--accent);
}
.over {
  border-left-color: var(--line);
  color: var(--text-3);
}
strong {
  font-weight: var(--weight-medium);
}
</style>
