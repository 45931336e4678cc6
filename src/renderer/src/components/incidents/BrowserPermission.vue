<script setup lang="ts">
/**
 * Warns if notifications are enabled but the browser does not allow them. A browser prompts for permission only after a
 * click.
 */
import { computed } from 'vue'
import { Button } from '../../ui'
import { useSystem } from '../../composables/system/system'
import { useTime } from '../../composables/time/time'
import { labelIn, tr } from '../../ui/i18n'
import { SETTING_BROWSER_LABELS } from './labels'

const [system, time] = [useSystem(), useTime()]
const permission = computed(() => {
  // Re-evaluated on each tick, since the user can change the permission at any time.
  void time.nowMs
  return typeof Notification === 'undefined' ? 'denied' : Notification.permission
})
const requestPermission = (): void => void Notification.requestPermission()
</script>

<template>
  <p
    v-if="system.status?.transport === 'loopback' && system.settings.notifications && permission !== 'granted'"
    class="permission"
  >
    {{ labelIn(SETTING_BROWSER_LABELS, permission) }}
    <Button v-if="permission === 'default'" size="s" @press="requestPermission">{{ tr`Allow notifications` }}</Button>
  </p>
</template>

<style scoped>
.permission {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
  color: var(--state-risk);
}
</style>
