<script setup lang="ts">
/** The log of the former primary, which ends in the lost writes, and that of the new one, which forks before them. */
import { tr } from '#renderer/ui/i18n'

defineProps<{ former: string; successor: string; amount: string; formerEpoch: string; newEpoch: string }>()
</script>

<template>
  <div
    class="fork"
    role="img"
    :aria-label="tr`The logs have diverged. ${former} had writes that ${successor} lacks: ${amount}.`"
  >
    <small>{{ formerEpoch }}</small>
    <b class="amount q-lost">{{ amount }}</b>
    <svg viewBox="0 0 200 56">
      <path class="shared" d="M0 14H66" />
      <path class="kept" d="M66 14C84 14 80 42 102 42H196m-6-4.5 6 4.5-6 4.5" />
      <path class="lost" d="M66 14H178" stroke-width="5" />
      <path class="lost" d="m186 9 10 10m0-10-10 10" />
      <circle cx="66" cy="14" r="4.5" />
    </svg>
    <b class="name" :title="former">{{ former }}</b>
    <b class="name" :title="successor">{{ successor }}</b>
    <small class="epoch">{{ newEpoch }}</small>
  </div>
</template>

<style scoped>
.fork {
  display: grid;
  grid-template: auto 28px 28px auto / 76px 124px minmax(0, 1fr);
  align-items: center;
  font-size: var(--text-s);
  line-height: 14px;
}
b {
  font-weight: var(--weight-strong);
}
.amount,
.epoch {
  grid-column: 2 / -1;
}
.epoch {
  padding-left: 26px;
}
.name {
  padding-left: 6px;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
svg {
  grid-area: 2 / 1 / 4 / 3;
  fill: none;
  stroke-width: 2;
}
.shared {
  stroke: var(--line-control);
}
.kept {
  stroke: var(--accent);
}
.lost {
  stroke: var(--state-lost);
}
circle {
  fill: var(--surface-2);
  stroke: var(--text-2);
}
</style>
