<script setup lang="ts">
/** The current lag between two members. No value is shown for an unreachable member. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, knownOr, unknown } from '#core/observation'
import type { PairLag } from '#core/observe'
import { useFormat } from '../../composables'
import { FormattedNumber } from '../../ui'
import { currentLagOf, lagText, type LagUnit } from './model'

const props = defineProps<{
  lag: Omit<PairLag, 'from' | 'to' | 'isHeard'> | undefined
  isHeard: boolean
  unit: LagUnit
  inWords?: boolean
}>()
const { t, locale } = useI18n()
const format = useFormat()
const unreachableForMs = computed(() => (props.lag && !props.isHeard ? knownOr(props.lag.silentForMs, null) : null))
const shown = computed(() => {
  const value = props.lag && props.isHeard ? currentLagOf(props.lag, props.unit) : unknown('unreachable')
  if (isUnknown(value)) return value
  const amount = lagText(value, props.unit, locale.value)
  return props.inWords
    ? t(props.unit === 'entries' ? 'route.entriesBehind' : 'route.behind', { amount }, value === 1 ? 1 : 2)
    : amount
})
</script>

<template>
  <span v-if="unreachableForMs !== null" class="unheard">{{
    t('pairs.unheard', { span: format.duration(unreachableForMs) })
  }}</span>
  <FormattedNumber v-else :value="shown" :size="inWords ? 'text' : 'm'" />
</template>

<style scoped>
.unheard {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
</style>
