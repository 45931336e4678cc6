<script setup lang="ts">
/** The current lag between two members. No value is shown for an unreachable member. */
import { computed } from 'vue'
import { isUnknown, knownOr, unknown } from '#core/observation'
import type { PairLag } from '#core/observe'
import { useFormat } from '../../composables'
import { FormattedNumber } from '../../ui'
import { locale, tr } from '../../ui/i18n'
import { currentLagOf, lagText, type LagUnit } from './model'

const props = defineProps<{
  lag: Omit<PairLag, 'from' | 'to' | 'isHeard'> | undefined
  isHeard: boolean
  unit: LagUnit
  inWords?: boolean
}>()
const format = useFormat()
const unreachableForMs = computed(() => (props.lag && !props.isHeard ? knownOr(props.lag.silentForMs, null) : null))
const shown = computed(() => {
  const value = props.lag && props.isHeard ? currentLagOf(props.lag, props.unit) : unknown('unreachable')
  if (isUnknown(value)) return value
  const amount = lagText(value, props.unit, locale.value)
  return props.inWords
    ? props.unit === 'entries'
      ? (value === 1 ? 1 : 2) === 1
        ? tr`${amount} entry behind`
        : tr`${amount} entries behind`
      : tr`${amount} behind`
    : amount
})
</script>

<template>
  <span v-if="unreachableForMs !== null" class="unheard">{{
    tr`not seen for ${format.duration(unreachableForMs)}`
  }}</span>
  <FormattedNumber v-else :value="shown" :size="inWords ? 'text' : 'm'" />
</template>

<style scoped>
.unheard {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
</style>
