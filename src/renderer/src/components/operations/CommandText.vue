<script setup lang="ts">
/** A command of a plan, with the member that gets it, or the SSH host in whose shell it runs. */
import { SquareTerminal } from 'lucide-vue-next'
import { CopyButton } from '../../ui'
import { tr } from '../../ui/i18n'

defineProps<{ command: string; member?: string; host?: string; canCopy?: boolean }>()
</script>

<template>
  <div class="command">
    <span v-if="host !== undefined" class="shell"
      ><SquareTerminal :size="13" aria-hidden="true" />{{ tr`Runs in a shell on ${host}` }}</span
    >
    <small v-else-if="member !== undefined">{{ member }}</small>
    <pre>{{ command }}</pre>
    <CopyButton v-if="canCopy" class="copy" bare :text="command" />
  </div>
</template>

<style scoped>
.command {
  position: relative;
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 var(--space-3);
  padding: 3px var(--control-m) 3px var(--space-2);
  border-radius: var(--radius-s);
  background: var(--surface-1);
  color: var(--text-2);
}
pre {
  flex: 1 1 60%;
  margin: 0;
  white-space: pre-wrap;
}
.copy {
  position: absolute;
  top: 0;
  right: 0;
}
.shell {
  display: flex;
  flex-basis: 100%;
  align-items: center;
  gap: var(--space-1);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
</style>
