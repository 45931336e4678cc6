<script setup lang="ts">
/** Prompts for permission to run the local commands of an SSH configuration or a kubeconfig. */
import type { HostPrompt } from '#contract/hosts'
import { isKubernetesAddress } from '#core/base'
import { Button, Dialog } from '../../ui'
import { tr } from '../../ui/i18n'
import { useClickGuard } from './click-guard'

defineProps<{ question: Extract<HostPrompt, { kind: 'commands' }>; more: number }>()
const emit = defineEmits<{ answer: [text: string | null] }>()
const isArmed = useClickGuard()
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="620"
    :title="tr`Run commands on this computer?`"
    :description="
      isKubernetesAddress(question.host)
        ? tr`To log in to ${question.host}, your kubeconfig runs this program with your privileges. kubectl runs it without asking; Quorate asks once.`
        : tr`To connect to ${question.host}, your SSH configuration runs local commands with your privileges. ssh runs them without asking; Quorate asks once for each.`
    "
    @update:open="emit('answer', null)"
  >
    <ul>
      <li v-for="command of question.commands" :key="JSON.stringify(command)">
        <code>{{ command.text }}</code>
        <p>{{ tr`${command.option} in ${command.file}, line ${command.line}` }}</p>
      </li>
    </ul>
    <template #foot>
      <span v-if="more > 0" class="more">{{
        more === 1 ? tr`1 more prompt is waiting` : tr`${more} more prompts are waiting`
      }}</span>
      <Button data-first class="refuse" @press="emit('answer', null)">{{ tr`Do not run` }}</Button>
      <Button variant="primary" :disabled="!isArmed" @press="emit('answer', '')">{{ tr`Always run` }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
ul {
  display: grid;
  gap: var(--space-2);
  max-height: 40vh;
  overflow: auto;
}
li {
  padding: var(--space-3);
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  overflow-wrap: anywhere;
}
code {
  font-family: var(--font-mono);
  white-space: pre-wrap;
  user-select: text;
}
p {
  margin-top: 4px;
  color: var(--text-3);
  font-size: var(--text-s);
}
/* Focus is set programmatically, so the browser would not show the focus ring. */
.refuse:focus {
  outline: 2px solid var(--focus);
  outline-offset: 1px;
}
.more {
  margin-right: auto;
  align-self: center;
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
