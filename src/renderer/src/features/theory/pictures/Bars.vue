<script setup lang="ts">
/** Draws values as bars on one scale. `limit` draws a line across them. */
import { locale } from '#renderer/ui/i18n'

defineProps<{
  bars: readonly { name: string; value: number; text?: string; tone?: 'accent' | 'lost' }[]
  most: number
  limit?: number
}>()
</script>

<template>
  <dl>
    <template v-for="{ name, value, text, tone } of bars" :key="name">
      <dt>{{ name }}</dt>
      <dd class="track" aria-hidden="true">
        <i :class="tone" :style="{ width: `${Math.min(100, (100 * value) / most)}%` }" /><s
          v-if="limit"
          :style="{ left: `${(100 * limit) / most}%` }"
        />
      </dd>
      <dd class="tabular">{{ text ?? value.toLocaleString(locale) }}</dd>
    </template>
  </dl>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: auto minmax(40px, 1fr) minmax(3.2em, auto);
  align-items: center;
  gap: 2px var(--space-2);
  font-size: var(--text-s);
}
dt {
  color: var(--text-2);
}
dd {
  font-weight: var(--weight-medium);
  text-align: right;
}
.track {
  position: relative;
  height: 10px;
  border-radius: 2px;
  background: var(--surface-hover);
}
i {
  display: block;
  height: 100%;
  border-radius: 2px;
  background: var(--text-3);
}
.accent {
  background: var(--accent);
}
.lost {
  background: var(--state-lost);
}
s {
  position: absolute;
  inset-block: -5px;
  border-left: 2px solid var(--text-1);
}
</style>
