<script setup lang="ts">
/** Shows the usage of a resource as a bar and a percentage. */
import { computed } from 'vue'
import { shareOf, type Space } from '#core/host'
import { isUnknown, knownOr, type Measured } from '#core/observation'
import { useFormat } from '../../composables'
import { FormattedNumber } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  label: string
  space: Measured<Space>
  /** Whether high usage is highlighted as a warning. */ warns?: boolean
}>()
const FULL_SHARE = 0.9
const format = useFormat()
const share = computed(() => knownOr(shareOf(props.space), null))
const title = computed(() =>
  isUnknown(props.space)
    ? undefined
    : tr.context(
        'hosts',
      )`${format.value.bytes(props.space.usedBytes)} of ${format.value.bytes(props.space.totalBytes)}`,
)
</script>

<template>
  <span class="share" :class="{ full: warns && (share ?? 0) >= FULL_SHARE }" :title="title">
    <span v-if="warns && share !== null" class="bar" aria-hidden="true"
      ><span :style="{ width: `${share * 100}%` }"
    /></span>
    <FormattedNumber :label="label" :value="share === null ? (space as { unknown: string }) : format.percent(share)" />
  </span>
</template>

<style scoped>
.share {
  display: flex;
  align-items: center;
  justify-content: flex-end;
  gap: var(--space-2);
}
.share > :last-child {
  min-width: 34px;
  justify-content: flex-end;
}
.bar {
  width: 48px;
  height: 5px;
  border-radius: var(--radius-round);
  background: var(--surface-pressed);
  overflow: hidden;
}
.bar span {
  display: block;
  height: 100%;
  background: var(--text-3);
}
.full {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
.full .bar span {
  background: var(--state-risk);
}
@media (max-width: 1280px) {
  .bar {
    display: none;
  }
}
</style>
