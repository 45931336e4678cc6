<script setup lang="ts">
/** Shows keys as keycaps. "Mod" is Command on a Mac and Ctrl elsewhere; a space separates alternatives. */
import { computed } from 'vue'

const props = defineProps<{ keys: string }>()
const isMac = /Mac|iP(hone|ad)/.test(navigator.userAgent)
const NAMES: Readonly<Record<string, string>> = {
  Mod: isMac ? '⌘' : 'Ctrl',
  Shift: isMac ? '⇧' : 'Shift',
  Alt: isMac ? '⌥' : 'Alt',
  ArrowLeft: '←',
  ArrowRight: '→',
  ArrowUp: '↑',
  ArrowDown: '↓',
  Escape: 'Esc',
}
/** A plus sign separates the keys of a combination, unless it is the key itself. */
const capsOf = (keys: string): string[] => keys.split(/\+(?!$)/).map((key) => NAMES[key] ?? key)
const alternatives = computed(() => props.keys.split(' ').map(capsOf))
</script>

<template>
  <span class="keys"
    ><span v-for="caps in alternatives" :key="caps.join()" class="together"
      ><kbd v-for="cap in caps" :key="cap">{{ cap }}</kbd></span
    ></span
  >
</template>

<style scoped>
.keys {
  display: inline-flex;
  gap: 6px;
}
.together {
  display: inline-flex;
  gap: 3px;
}
kbd {
  display: inline-grid;
  place-items: center;
  min-width: 18px;
  height: 18px;
  padding: 0 5px;
  border: 1px solid var(--line-strong);
  border-bottom-width: 2px;
  border-radius: var(--radius-s);
  background: var(--surface-1);
  color: var(--text-2);
  font-family: var(--font-sans);
  font-size: 0.6875rem;
  line-height: 1;
}
</style>
