<script setup lang="ts">
/** Slot ownership at the selected time, the moves in progress, and a preview of what a change would move. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { ArrowRightLeft, Plus, Scale } from 'lucide-vue-next'
import { CHANGE_CALL, isOperationInProgress } from '#contract/managed-change'
import type { ShardChange } from '#contract/shards'
import { isMoveFinished } from '#core/observe'
import { slotOf } from '#core/observation/slots'
import { useClusters, useCommands, useConsole, useDerivation, useRequest, useTime } from '../../composables'
import { useStable } from '../../composables/moments/useStable'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { RING } from '../../composables/shards/ring'
import ShardRing from '../../components/shards/ShardRing.vue'
import StoppedGroups from '../../components/shards/StoppedGroups.vue'
import { Button, EmptyState, LoadingState, Notice, Panel, StaleBadge, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import ClientImpact from './ClientImpact.vue'
import GroupsTable from './GroupsTable.vue'
import { SHARD_TABLE_LABELS } from './labels'
import { withPlan } from './model'
import MoveCard from './MoveCard.vue'
import MoveDialog from './MoveDialog.vue'
import PlanCard from './PlanCard.vue'

const props = defineProps<{ clusterId: string }>()
const [router, client, clusters, time] = [useRouter(), useConsole(), useClusters(), useTime()]
const derivation = useDerivation(() => props.clusterId)
const managed = useManagedCluster(props.clusterId)
const name = computed(() => clusters.byId(props.clusterId)?.name ?? '')
const shards = computed(() => derivation.value?.shards)
const isStale = computed(() => shards.value?.isStale === true || derivation.value?.state === 'behind')
const [searchKey, highlightedGroup, movingTo] = [ref(''), ref<number | null>(null), ref<number | null>(null)]

const change = shallowRef<ShardChange | null>(null)
const planning = useRequest((signal, requested: ShardChange) =>
  client.call('shards.plan', { clusterId: props.clusterId, change: requested }, { signal }),
)
const starting = useRequest((signal, requested: ShardChange) =>
  client.call('shards.change', { clusterId: props.clusterId, change: requested }, { ...CHANGE_CALL, signal }),
)
const plan = computed(() =>
  change.value === null || planning.busy.value || planning.failure.value ? null : planning.value.value,
)
const wasStarted = ref(false)
function propose(requested: ShardChange): void {
  ;[change.value, movingTo.value, wasStarted.value] = [requested, null, false]
  void planning.run(requested)
}
// Tuning advice links here with its move.
const { slots: advisedSlots, to: advisedGroup } = router.currentRoute.value.query
if (typeof advisedSlots === 'string') propose({ kind: 'move', slots: advisedSlots, to: Number(advisedGroup) })
const side = useTemplateRef<HTMLElement>('side')
/**
 * Closes the plan and moves the focus to the side column. Otherwise keyboard navigation would restart at the top of the
 * window.
 */
function closePlan(): void {
  change.value = null
  side.value?.focus({ preventScroll: true })
}
async function start(): Promise<void> {
  wasStarted.value = true
  if (change.value !== null && (await starting.run(change.value))?.ok) closePlan()
}
// A plan is valid only for the table that it was computed from, and only while live.
watch(
  () => shards.value?.table.version,
  () => change.value !== null && !wasStarted.value && propose(change.value),
)
watch(
  () => time.isLive,
  () => (change.value = null),
)

const shown = computed(() =>
  shards.value && plan.value?.refused === null && !starting.busy.value
    ? withPlan(shards.value, plan.value)
    : shards.value,
)
const drawn = useStable(() => ({
  groups: (shown.value?.groups ?? []).map(({ id, slots, state }) => ({ id, slots, state })),
  moves: shown.value?.moves ?? [],
}))
const operation = computed(() =>
  time.isLive && isOperationInProgress(managed.state.value?.operation ?? null) ? managed.state.value?.operation : null,
)
const cannotAct = computed(() => !managed.canAct.value || managed.state.value?.phase !== 'running')
const cannotPlan = computed(
  () => cannotAct.value || Boolean(operation.value) || shards.value?.moves.every(isMoveFinished) !== true,
)

function choose(what: string, group: number): void {
  if (what === 'move') movingTo.value = group
  else if (what === 'remove') propose({ kind: 'remove', group })
  else void router.push({ name: 'consensus', params: { clusterId: props.clusterId }, query: { group } })
}
useCommands(() =>
  cannotPlan.value
    ? []
    : (['add', 'balance'] as const).map((kind) => ({
        id: `shards.${kind}`,
        text: labelIn(SHARD_TABLE_LABELS, kind),
        group: name.value,
        run: () => propose({ kind }),
      })),
)
</script>

<template>
  <LoadingState v-if="!derivation" class="page" />
  <EmptyState
    v-else-if="!shards || !shown"
    :title="tr`No slot table is available at this time`"
    :text="tr`Only a cluster created with shards has a slot table, and at least one member must be responding.`"
  />
  <div v-else class="page">
    <Panel class="drawing" :heading="tr`Slot ring`" :note="tr`one lane per group`">
      <template #tools>
        <StaleBadge v-if="isStale" :at-ms="shards.atMs" :now-ms="time.viewMs" />
        <TextInput
          v-model="searchKey"
          class="sought"
          type="search"
          :label="tr`Locate a key`"
          :placeholder="`${tr`Locate a key`}  /`"
          :maxlength="1024"
        />
      </template>
      <ShardRing
        v-model:lit="highlightedGroup"
        :class="{ stale: isStale }"
        :groups="drawn.groups"
        :moves="drawn.moves"
        :sought="searchKey"
      />
    </Panel>
    <div ref="side" class="side" tabindex="-1">
      <StoppedGroups :shards="shards" :sandbox="managed" />
      <Panel
        flush
        :class="{ long: shards.groups.length > RING.lanesMax }"
        :heading="tr`Groups`"
        :note="tr`the limit is 10 % above the mean`"
      >
        <template #tools>
          <Button
            size="s"
            :disabled="cannotPlan || shards.groups.length < 2"
            @press="movingTo = shards.groups[0]?.id ?? null"
            ><template #icon><ArrowRightLeft :size="13" aria-hidden="true" /></template>{{ tr`Move…` }}</Button
          >
          <Button size="s" :disabled="cannotPlan" @press="propose({ kind: 'balance' })"
            ><template #icon><Scale :size="13" aria-hidden="true" /></template>{{ tr`Rebalance…` }}</Button
          >
          <Button size="s" :disabled="cannotPlan" @press="propose({ kind: 'add' })"
            ><template #icon><Plus :size="13" aria-hidden="true" /></template>{{ tr`Add a group…` }}</Button
          >
        </template>
        <GroupsTable
          v-model:lit="highlightedGroup"
          :shards="shown"
          :nodes="derivation.topology.nodes"
          :disabled="cannotPlan"
          @choose="choose"
        />
      </Panel>
      <PlanCard
        v-if="change"
        :name="name"
        :change="change"
        :plan="plan"
        :moves="plan ? withPlan(shards, plan).moves : []"
        :busy="starting.busy.value"
        :failure="(wasStarted ? starting.failure.value : null) ?? planning.failure.value ?? plan?.refused ?? null"
        @start="start"
        @discard="closePlan"
      />
      <MoveCard
        v-else-if="shards.moves.length > 0 || operation?.kind === 'shards'"
        :name="name"
        :shards="shards"
        :progress="operation?.kind === 'shards' ? (operation.shards ?? null) : null"
        :disabled="cannotAct"
        :is-cancelling="managed.busy.value.has('cancel') || operation?.phase === 'cancelling'"
        @cancel="managed.cancel('shards')"
        @plan="propose"
      >
        <ClientImpact
          v-if="time.isLive && managed.state.value?.operation?.kind === 'shards'"
          :cluster-id="clusterId"
          :operation="managed.state.value.operation"
        />
      </MoveCard>
      <Notice v-if="shards.table.commit === 'three-phase'" severity="warning">{{
        tr.context(
          'shards',
        )`Three-phase commit is for learning only. During a partition, one group may commit a transaction that another aborts.`
      }}</Notice>
    </div>
    <MoveDialog
      v-if="movingTo !== null"
      :groups="shards.groups.map(({ id }) => id)"
      :first-target="movingTo"
      :first-slots="searchKey === '' ? '' : String(slotOf(searchKey))"
      @plan="propose"
      @close="movingTo = null"
    />
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template-columns: minmax(0, 41fr) minmax(0, 59fr);
  gap: var(--space-3);
  align-items: start;
  padding: var(--space-3) var(--space-4) var(--space-4);
}
.drawing {
  position: sticky;
  top: var(--space-3);
  --ring-size: max(340px, 100vh - 290px);
}
.side {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  outline: none;
}
/* A long table would push the plan out of view. */
.long {
  order: 1;
}
.sought {
  width: 160px;
}
.stale {
  opacity: 0.7;
}
/* The tools need the space that the notes take. */
@media (max-width: 1120px) {
  .page :deep(.head > .faint) {
    display: none;
  }
}
@media (max-width: 960px) {
  .page {
    grid-template-columns: minmax(0, 1fr);
  }
  .drawing {
    position: static;
  }
}
</style>
