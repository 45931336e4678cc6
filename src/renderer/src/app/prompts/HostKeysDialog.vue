<script setup lang="ts">
/** Prompts for the keys of several unknown hosts together. */
import { useI18n } from 'vue-i18n'
import type { HostPrompt } from '#contract/hosts'
import { Button, Dialog } from '../../ui'
import { useClickGuard } from './click-guard'

defineProps<{ questions: readonly Extract<HostPrompt, { kind: 'new-key' }>[] }>()
const emit = defineEmits<{ answer: [isTrusted: boolean]; separate: [] }>()
const { t } = useI18n()
const isArmed = useClickGuard()
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="620"
    :title="t('setup.keys.title', { n: questions.length })"
    :description="t('setup.keys.text')"
    @update:open="emit('answer', false)"
  >
    <dl class="q-facts">
      <template v-for="{ id, host, address, port, user, type, fingerprint } of questions" :key="id">
        <dt>{{ host }}</dt>
        <dd>
          <b class="mono">{{ fingerprint }}</b>
          <p class="faint">{{ type }} · {{ t('hosts.newKey.at', { address, port, user }) }}</p>
        </dd>
      </template>
    </dl>
    <template #foot>
      <Button data-first @press="emit('answer', false)">{{ t('hosts.newKey.refuse') }}</Button>
      <Button @press="emit('separate')">{{ t('setup.keys.each') }}</Button>
      <Button variant="primary" :disabled="!isArmed" @press="emit('answer', true)">{{ t('setup.keys.trust') }}</Button>
    </template>
  </Dialog>
</template>
