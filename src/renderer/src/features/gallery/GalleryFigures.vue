<script setup lang="ts">
import {
  AgeText,
  Badge,
  ReportedValue,
  EpochChip,
  FormattedNumber,
  KeyHint,
  Panel,
  Sparkline,
  StaleBadge,
  StateMark,
  type StateName,
} from '../../ui'

const STATES: readonly StateName[] = [
  'quorate',
  'at-risk',
  'no-quorum',
  'starting',
  'stopping',
  'stopped',
  'unknown',
  'behind',
]
const TONES = ['neutral', 'accent', 'ok', 'risk', 'lost', 'unknown'] as const
const now = Date.now()
</script>

<template>
  <Panel heading="StateMark, EpochChip, Badge">
    <div class="rows">
      <div class="row"><StateMark v-for="state in STATES" :key="state" :state="state" /></div>
      <div class="row">
        <EpochChip v-for="n in 9" :key="n" :value="n + 6" /><EpochChip :value="18446744073709551615n" bare />
      </div>
      <div class="row">
        <Badge v-for="tone in TONES" :key="tone" :tone="tone">{{ tone }}</Badge
        ><Badge v-for="tone in TONES" :key="`o${tone}`" :tone="tone" outline>{{ tone }}</Badge>
      </div>
    </div>
  </Panel>
  <Panel heading="Figure, ClaimText, AgeText, StaleBadge, Sparkline, KeyHint">
    <div class="rows">
      <div class="row">
        <FormattedNumber :value="1234567" unit="ops/s" size="l" label="throughput" /><FormattedNumber
          value="3.42"
          unit="ms"
          size="m"
          label="p99"
        /><FormattedNumber :value="{ unknown: 'unreachable' }" size="l" label="lag" />
        <FormattedNumber value="0.42" unit="ms" /><FormattedNumber
          :value="{ unknown: 'not-reported' }"
        /><FormattedNumber :value="9007199254740993n" />
      </div>
      <div class="row">
        <ReportedValue :claim="{ value: 'n2', by: 'n1', atMs: now - 900 }" /><ReportedValue
          :claim="{ value: 'n3', by: 'n2', atMs: now - 4000 }"
        /><ReportedValue :claim="{ value: 4211, by: 'n3', atMs: now - 700 }" />
        <ReportedValue :claim="{ unknown: 'refused', by: 'n3', atMs: now }" /><AgeText
          :at-ms="now - 63000"
        /><StaleBadge :at-ms="now - 42000" />
        <Sparkline :values="[1, 4, 2, null, 6, 3, 8]" label="lag" /><Sparkline
          :values="[3, 3, 4, 4, 4, 6, 6]"
          step
          label="epoch"
        /><KeyHint keys="Mod+Shift+P" /><KeyHint keys="ArrowLeft" />
      </div>
    </div>
  </Panel>
</template>

<style scoped>
.rows {
  display: grid;
  gap: var(--space-4);
}
.row {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-3) var(--space-5);
}
</style>
