<script setup lang="ts">
/** Prompts for the keys of several unknown hosts together. */
import type { HostPrompt } from '#contract/hosts'
import { Button, Dialog } from '../../ui'
import { tr } from '../../ui/i18n'
import { useClickGuard } from './click-guard'

defineProps<{ questions: readonly Extract<HostPrompt, { kind: 'new-key' }>[] }>()
const emit = defineEmits<{ answer: [isTrusted: boolean]; separate: [] }>()
const isArmed = useClickGuard()
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="620"
    :title="tr`Trust the keys of ${questions.length} new hosts?`"
    :description="tr`Compare each fingerprint with the one that the host’s administrator gives you.`"
    @update:open="emit('answer', false)"
  >
    <dl class="q-facts">
      <template v-for="{ id, host, address, port, user, type, fingerprint } of questions" :key="id">
        <dt>{{ host }}</dt>
        <dd>
          <b class="mono">{{ fingerprint }}</b>
          <p class="faint">{{ type }} · {{ tr`${address}, port ${port}, as user ${user}` }}</p>
        </dd>
      </template>
    </dl>
    <template #foot>
      <Button data-first @press="emit('answer', false)">{{ tr`Do not connect` }}</Button>
      <Button @press="emit('separate')">{{ tr`Check one by one` }}</Button>
      <Button variant="primary" :disabled="!isArmed" @press="emit('answer', true)">{{
        tr`Trust these keys and connect`
      }}</Button>
    </template>
  </Dialog>
</template>
