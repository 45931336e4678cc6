<script setup lang="ts">
/**
 * Sequence diagram of an in-doubt transaction: the coordinator sends prepare, the groups vote yes and lock their keys,
 * and no decision arrives. Only the two ends of the axis are measured.
 */
import { computed, useId } from 'vue'
import type { TransactionInDoubt } from '#core/observe'
import { useFormat } from '../../composables/format/format'
import { tr } from '../../ui/i18n'

const props = defineProps<{ transaction: Omit<TransactionInDoubt, 'id' | 'sinceAtMs'> }>()
const X = { start: 112, asked: 200, answered: 270, stuck: 296, now: 640 } as const
const STATUS_QUERY_XS = [470, 510, 550, 590]
const [TOP, PITCH, LANES_MAX, KEY_CHARACTERS_MAX] = [42, 62, 6, 24]
const format = useFormat()
const head = useId()
const isBlocking = (group: number): boolean => props.transaction.isBlocked && props.transaction.waitsFor.includes(group)
const lanes = computed(() => {
  const { groups, holders, coordinator } = props.transaction
  // The coordinator gets a second lane only if no other group holds keys.
  const others = groups.filter((group) => group !== coordinator || holders.every((each) => each.group === coordinator))
  return others
    .map((group) => ({ group, holder: holders.find((each) => each.group === group) }))
    .sort((one, other) => Number(!one.holder) - Number(!other.holder))
    .slice(0, LANES_MAX)
    .map((lane, at) => ({ ...lane, y: TOP + (at + 1) * PITCH }))
})
const bottom = computed(() => TOP + lanes.value.length * PITCH + 28)
function lockOf({ keys: [key = ''], keyCount }: TransactionInDoubt['holders'][number]): string {
  return keyCount === 1
    ? tr`${key.length > KEY_CHARACTERS_MAX ? `${key.slice(0, KEY_CHARACTERS_MAX)}…` : key} is locked until the outcome is known`
    : tr`${key.length > KEY_CHARACTERS_MAX ? `${key.slice(0, KEY_CHARACTERS_MAX)}…` : key} and ${keyCount - 1} more are locked until the outcome is known`
}
const summary = computed(
  () =>
    tr`These groups have prepared and are holding locks: ${props.transaction.holders.map(({ group }) => group).join(', ')}. They are waiting for group ${props.transaction.waitsFor.join(', ')}.`,
)
</script>

<template>
  <svg class="doubt" :viewBox="`0 0 680 ${bottom + 24}`" role="img" :aria-label="summary">
    <marker :id="head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
      <path class="head" d="M0 0L8 4L0 8Z" />
    </marker>
    <text class="name" x="0" :y="TOP - 7">{{ tr`Group ${transaction.coordinator}` }}</text>
    <text x="0" :y="TOP + 9">{{ tr`coordinator` }}</text>
    <path class="lane" :d="`M${X.start - 14} ${TOP}H${X.now}`" />
    <circle class="head" :cx="X.start" :cy="TOP" r="5" />
    <text class="middle" :x="X.start" :y="TOP - 16">{{ tr`begin` }}</text>
    <g :class="isBlocking(transaction.coordinator) ? 'lost' : 'slow'">
      <rect class="span" :x="X.stuck" :y="TOP - 27" :width="X.now - X.stuck" height="40" />
      <path class="gap" :d="`M${X.stuck} ${TOP}H${X.now}`" />
      <text :x="X.stuck + 14" :y="TOP - 14">
        {{
          isBlocking(transaction.coordinator)
            ? tr`no quorum: it can neither decide nor respond`
            : transaction.isBlocked
              ? tr`a group without a quorum cannot record the outcome`
              : tr`no outcome has been reported yet`
        }}
      </text>
    </g>
    <g v-for="{ group, holder, y } of lanes" :key="group">
      <path class="lane" :d="`M${X.start - 14} ${y}H${X.now}`" />
      <text class="name" x="0" :y="y - 7">{{ tr`Group ${group}` }}</text>
      <text x="0" :y="y + 9">{{ holder ? tr`prepared` : tr`participant` }}</text>
      <template v-if="holder">
        <path class="arrow" :d="`M${X.start + 6} ${TOP + 7}L${X.asked - 4} ${y - 4}`" :marker-end="`url(#${head})`" />
        <path class="arrow" :d="`M${X.asked + 10} ${y - 10}L${X.answered} ${TOP + 7}`" :marker-end="`url(#${head})`" />
        <template v-if="!isBlocking(group)">
          <path
            v-for="x of STATUS_QUERY_XS"
            :key="x"
            class="arrow asks"
            :d="`M${x} ${y - 10}V${TOP + 15}`"
            :marker-end="`url(#${head})`"
          />
        </template>
      </template>
      <text v-else :x="X.stuck + 14" :y="y - 11">{{ tr`reports no locked keys` }}</text>
    </g>
    <template v-for="{ group, holder, y } of lanes" :key="group">
      <g v-if="holder" :class="{ lost: isBlocking(group) }">
        <rect class="lock" :x="X.asked" :y="y - 10" :width="X.now - X.asked" height="20" rx="3" />
        <text class="middle on-lock" :x="(X.asked + X.now) / 2" :y="y">{{ lockOf(holder) }}</text>
      </g>
    </template>
    <text class="end" :x="X.start + 14" :y="TOP + 36">{{ tr`prepare` }}</text>
    <text :x="X.answered - 2" :y="TOP + 36">{{ tr.context('transactions')`yes` }}</text>
    <text
      v-if="lanes.some(({ group, holder }) => holder && !isBlocking(group))"
      class="end"
      :x="(STATUS_QUERY_XS[0] ?? 0) - 10"
      :y="TOP + 36"
    >
      {{ tr`waiting for the outcome` }}
    </text>
    <path class="axis" :d="`M${X.asked} ${bottom + 5}v-5H${X.now}v5`" />
    <text class="middle" :x="X.asked" :y="bottom + 15">0</text>
    <text class="middle" :x="X.now" :y="bottom + 15">{{ format.span(transaction.forMs) }}</text>
    <path class="now" :d="`M${X.now} 8V${bottom}`" />
    <text class="now" :x="X.now + 6" y="16">{{ tr`now` }}</text>
  </svg>
</template>

<style scoped>
.doubt {
  width: 100%;
  max-width: 760px;
}
text {
  fill: var(--text-2);
  font-size: 13px;
  dominant-baseline: central;
}
.name {
  fill: var(--text-1);
  font-weight: var(--weight-strong);
}
.middle {
  text-anchor: middle;
}
.end {
  text-anchor: end;
}
.lane,
.axis {
  fill: none;
  stroke: var(--line-strong);
}
.head {
  fill: var(--text-2);
}
.arrow {
  stroke: var(--text-2);
  stroke-width: 1.3;
}
.asks {
  stroke-dasharray: 3 3;
}
.gap {
  stroke: var(--state-risk);
  stroke-width: 1.5;
  stroke-dasharray: 5 4;
}
.span {
  fill: var(--state-risk-soft);
}
.lock,
.slow text {
  fill: var(--state-risk);
}
.lost .span {
  fill: var(--state-lost-soft);
}
.lost .gap {
  stroke: var(--state-lost);
}
.lost text,
.lost .lock {
  fill: var(--state-lost);
}
g text.on-lock {
  fill: var(--surface-2);
  font-weight: var(--weight-medium);
}
path.now {
  stroke: var(--accent);
  stroke-width: 1.5;
}
text.now {
  fill: var(--accent);
}
</style>
