<script setup lang="ts">
/** The lag of each follower, now and over time. */
import { computed, ref } from 'vue'
import { isDown } from '#core/observation'
import { DEFAULT_THRESHOLDS, leaderOf } from '#core/observe'
import { useDerivation, useTime } from '../../composables'
import { highestOf } from '../../composables/charts/points'
import { useMarks } from '../../composables/charts/useMarks'
import { useMoments } from '../../composables/moments/moments'
import { useStable } from '../../composables/moments/useStable'
import { Button, EmptyState } from '../../ui'
import { faultTextOf } from '../../composables/drawing/drawing'
import { tr } from '../../ui/i18n'
import FollowerPanel from './FollowerPanel.vue'
import { chartedOf, CHARTS_MAX, followersOf, linesOf, type PairCharts } from './model'

const props = defineProps<{ clusterId: string; charts: PairCharts }>()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const isView = computed(() => derivation.value?.rule === 'last-view')
const unit = computed(() => props.charts.unit)
const range = computed(() => props.charts.range)

const members = computed(() => derivation.value?.topology.nodes ?? [])
const ofCluster = useMoments().derivationOf(props.clusterId)
const series = computed(() => props.charts.series)
/** The charts also have reports by members of other groups. */
const names = useStable(() =>
  ((derivation.value?.isr && ofCluster.value?.topology.nodes) ?? members.value).map(({ id, name }) => ({ id, name })),
)
const nameOf = (id: string): string => names.value.find((node) => node.id === id)?.name ?? id
const followers = computed(() =>
  followersOf(members.value, derivation.value?.lag ?? [], series.value).filter(
    ({ id }) => !derivation.value?.isr || members.value.some((each) => each.id === id),
  ),
)
const leaderId = computed(() => (derivation.value ? leaderOf(derivation.value) : null))
/** Lag has the colour of its follower. What a former leader has reported is dashed. */
const reportsOn = (followerId: string) => (id: string) => ({
  label: tr`${unit.value === 'entries' ? tr`Entries` : tr`Replication lag`}, as reported by ${nameOf(id)}:`,
  colour: props.charts.styleOf(followerId).colour,
  dashed: id !== leaderId.value,
})
const chosen = ref<ReadonlySet<string> | null>(null)
const charted = useStable(() =>
  chartedOf(
    followers.value.map((one) => one.id),
    chosen.value,
  ),
)
/** Computed separately from the current lag, so that the charts are not redrawn on every observation. */
const linesById = computed(() => new Map(charted.value.map((id) => [id, linesOf(series.value, id, reportsOn(id))])))
const nodeOf = (nodeId: string) => derivation.value?.topology.nodes.find(({ id }) => id === nodeId)
function faultOf(nodeId: string): string | undefined {
  const node = nodeOf(nodeId)
  return node === undefined || node.fault?.reason === 'lag' ? undefined : faultTextOf(node)
}
const panels = computed(() =>
  followers.value
    .filter((one) => charted.value.includes(one.id))
    .map((one) => ({
      ...one,
      lag: derivation.value?.lag.find((lag) => lag.nodeId === one.id) ?? null,
      lines: linesById.value.get(one.id) ?? [],
      fault: faultOf(one.id),
      // The leader's last report of a dead member is outdated at once.
      silentAfterMs: isDown(nodeOf(one.id)?.reachability) ? 0 : DEFAULT_THRESHOLDS.staleAfterMs,
    })),
)
const ceiling = computed(() => highestOf([...linesById.value.values()].flat(), range.value.fromMs, range.value.toMs))
const { marks } = useMarks(props.clusterId, range)
function toggle(id: string): void {
  const next = new Set(charted.value)
  if (!next.delete(id)) next.add(id)
  chosen.value = next
}
</script>

<template>
  <div class="followers">
    <div class="bar" role="toolbar" :aria-label="tr`Chart options`">
      <slot />
      <p class="q-muted">
        {{
          isView
            ? tr`Every member accepts writes and reports how many it has yet to apply.`
            : leaderId === null
              ? tr.context('replication')`There is no leader.`
              : tr`${nameOf(leaderId)} is the leader; the others follow it.`
        }}
      </p>
    </div>
    <EmptyState
      v-if="followers.length === 0"
      :title="tr`No known followers`"
      :text="tr`Lag is measured by the leader; it appears once a leader is elected.`"
    />
    <template v-else>
      <div
        v-if="followers.length > CHARTS_MAX"
        class="choose"
        role="group"
        :aria-label="tr`Select up to ${CHARTS_MAX} followers to chart:`"
      >
        <span>{{ tr`Select up to ${CHARTS_MAX} followers to chart:` }}</span>
        <Button
          v-for="one of followers"
          :key="one.id"
          size="s"
          :variant="charted.includes(one.id) ? 'default' : 'quiet'"
          :aria-pressed="charted.includes(one.id)"
          :disabled="!charted.includes(one.id) && charted.length >= CHARTS_MAX"
          @press="toggle(one.id)"
        >
          {{ one.name }}
        </Button>
      </div>
      <div class="panels">
        <FollowerPanel
          v-for="panel of panels"
          :key="panel.id"
          :name="panel.name"
          :lag="panel.lag"
          :fault="panel.fault"
          :by-name="panel.lag ? nameOf(panel.lag.by) : ''"
          :unit="unit"
          :lines="panel.lines"
          :ceiling="ceiling"
          :marks="marks"
          :loading="charts.isLoading"
          :range="range"
          :moment-ms="time.viewMs"
          :leads="panel.id === leaderId"
          :silent-after-ms="panel.silentAfterMs"
          :is-own-backlog="isView"
          @seek="time.goTo"
        />
      </div>
      <p class="faint">
        {{
          tr`Charts show the peak of each interval. A gap means no data. Arrow keys move along a chart, Enter goes to that time.`
        }}
      </p>
    </template>
  </div>
</template>

<style scoped>
.followers {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: var(--space-3);
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-3);
}
.choose {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1);
  font-size: var(--text-s);
  color: var(--text-2);
}
.panels {
  display: grid;
  flex: 1;
  grid-auto-rows: 1fr;
  gap: var(--space-3);
}
@media (min-width: 900px) {
  .panels:has(> :nth-child(4)) {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
}
</style>
