<script setup lang="ts">
/** A command of a plan, with the member that gets it. A shell command is marked, with its SSH host if that is known. */
import { useI18n } from 'vue-i18n'
import { SquareTerminal } from 'lucide-vue-next'
import { CopyButton } from '../../ui'

defineProps<{ command: string; member?: string; isShell?: boolean; host?: string; canCopy?: boolean }>()
/** In characters. A long script would hide the other steps. */
const FOLDED_FROM = 600
const { t } = useI18n()
</script>

<template>
  <div class="command">
    <span v-if="isShell" class="shell"
      ><SquareTerminal :size="13" aria-hidden="true" />{{
        host === undefined ? t('operate.plan.probe') : t('operate.plan.shell', { host })
      }}</span
    >
    <small v-else-if="member !== undefined">{{ member }}</small>
    <details v-if="isShell && command.length > FOLDED_FROM">
      <summary>{{ t('operate.plan.script') }}</summary>
      <pre>{{ command }}</pre>
    </details>
    <pre v-else>{{ command }}</pre>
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
  color: var(--state-risk);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
</style>
