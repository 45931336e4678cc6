<script setup lang="ts">
/** When writes stopped in each cluster, on one axis. A bar reaches from the first stop to the end of the last. */
import { computed } from 'vue'
import type { IncidentAccount } from '#contract/incidents'
import type { WriteImpact } from '#contract/judgement'
import { accountFields } from '#contract/judgement-fields'
import { useFormat, useTime } from '#renderer/composables'
import { spanStyleOn } from '#renderer/composables/incidents/model'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ accounts: readonly IncidentAccount[] }>()
const MARGIN = { msMin: 5_000, share: 0.2 } as const
const [format, time, { phrase }] = [useFormat(), useTime(), useIncidentText()]

/** The times of the present stop then leave out the earlier ones, as after a restart of the console. */
const hasStoppedBefore = ({ state, downtime }: WriteImpact): boolean => state === 'stopped' && !!downtime?.atLeastMs

function stopOf({ sinceMs, untilMs, judgement: { writes } }: IncidentAccount) {
  const toMs = (writes.state === 'stopped' ? null : writes.untilMs) ?? untilMs ?? time.knownUntilMs
  return writes.sinceMs === null ? null : { fromMs: hasStoppedBefore(writes) ? sinceMs : writes.sinceMs, toMs }
}
/** Null if writes stopped nowhere. */
const axis = computed(() => {
  const stops = props.accounts.flatMap((each) => stopOf(each) ?? [])
  if (stops.length === 0) return null
  const fromMs = Math.min(...stops.map((each) => each.fromMs))
  const toMs = Math.max(...stops.map((each) => each.toMs))
  const marginMs = Math.max(MARGIN.msMin, (toMs - fromMs) * MARGIN.share)
  return { fromMs: fromMs - marginMs, toMs: Math.max(toMs, Math.min(toMs + marginMs, time.knownUntilMs)) }
})
const bars = computed(() =>
  props.accounts.map((account) => {
    const [stop, { state }] = [stopOf(account), account.judgement.writes]
    const field = accountFields(account, time.knownUntilMs).find(({ id }) => id === 'writes')
    return {
      id: account.id,
      name: account.clusterName,
      // A stop that nothing dates must not look like none.
      isUnknown: state === 'unknown' || (stop === null && state !== 'unaffected'),
      place: stop && axis.value && spanStyleOn(axis.value, stop.fromMs, stop.toMs),
      text: field && phrase((!hasStoppedBefore(account.judgement.writes) && field.detail) || field.value),
    }
  }),
)
</script>

<template>
  <Panel v-if="axis" :heading="tr`When writes stopped`">
    <div class="bars">
      <template v-for="{ id, name, isUnknown, place, text } of bars" :key="id">
        <span>{{ name }}</span>
        <span class="track" :class="{ unknown: isUnknown }" aria-hidden="true"><i v-if="place" :style="place" /></span>
        <small class="tabular">{{ text }}</small>
      </template>
      <small class="axis tabular" aria-hidden="true">
        <span>{{ format.clock(axis.fromMs) }}</span>
        <span>{{ format.clock(axis.toMs) }}</span>
      </small>
    </div>
  </Panel>
</template>

<style scoped>
.bars {
  display: grid;
  grid-template-columns: fit-content(25%) 1fr fit-content(40%);
  align-items: center;
  gap: var(--space-2) var(--space-3);
}
.track {
  position: relative;
  height: 10px;
  border-radius: 2px;
  background: var(--state-ok-soft);
  forced-color-adjust: none;
}
i {
  position: absolute;
  inset-block: 0;
  min-width: 2px;
  background: var(--state-lost);
}
.unknown {
  background: var(--state-unknown-soft);
}
.unknown i {
  background: var(--text-3);
}
.axis {
  display: flex;
  grid-column: 2;
  justify-content: space-between;
}
</style>
