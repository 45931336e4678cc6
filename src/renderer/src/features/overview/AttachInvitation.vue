<script setup lang="ts">
/** Invites a new user to attach their own cluster, above the running sandbox. */
import { useId } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { Plug, X } from 'lucide-vue-next'
import { useEngines, useToasts } from '../../composables'
import { Button, IconButton } from '../../ui'
import { useAttachInvitation } from './useAttachInvitation'

const { t } = useI18n()
const router = useRouter()
const engines = useEngines()
const toasts = useToasts()
const invitation = useAttachInvitation()
const id = useId()

async function dismiss(): Promise<void> {
  // The focused button is about to be removed.
  document.querySelector('main')?.focus()
  const result = await invitation.dismiss()
  if (!result.ok) toasts.fail(t('shell.failed.dismiss'), result.error)
}
</script>

<template>
  <section v-if="invitation.isShown" class="invitation" :aria-labelledby="id">
    <Plug class="icon" :size="22" aria-hidden="true" />
    <div class="body">
      <h2 :id="id">{{ t('invitation.title') }}</h2>
      <p>{{ t('invitation.text') }}</p>
      <ul :aria-label="t('invitation.engines')">
        <li v-for="engine of engines" :key="engine.id">{{ engine.name }}</li>
      </ul>
      <div class="actions">
        <Button variant="primary" size="l" @press="router.push('/attach')">{{ t('shell.rail.attach') }}</Button>
        <RouterLink to="/guide/first-ten-minutes">{{ t('invitation.guide') }}</RouterLink>
      </div>
    </div>
    <IconButton :label="t('invitation.dismiss')" @press="dismiss"><X :size="16" aria-hidden="true" /></IconButton>
  </section>
</template>

<style scoped>
.invitation {
  display: flex;
  flex: none;
  align-items: flex-start;
  gap: var(--space-4);
  padding: var(--space-5);
  border: 1px solid var(--accent);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.icon {
  flex: none;
  margin-top: 2px;
  color: var(--accent);
}
.body {
  display: grid;
  flex: 1;
  gap: var(--space-2);
  min-width: 0;
}
h2 {
  font-size: var(--figure-m);
}
p {
  color: var(--text-2);
}
ul,
.actions {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
ul {
  min-height: 24px;
}
li {
  padding: 2px var(--space-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.actions {
  column-gap: var(--space-4);
  margin-top: var(--space-2);
}
</style>
