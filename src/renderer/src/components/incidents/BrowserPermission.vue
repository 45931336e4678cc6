<script setup lang="ts">
/**
 * Warns if notifications are enabled but the browser does not allow them. A browser prompts for permission only after a
 * click.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Button } from '../../ui'
import { useSystem } from '../../composables/system/system'
import { useTime } from '../../composables/time/time'

const { t } = useI18n()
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
    {{ t(`settings.browser.${permission}`) }}
    <Button v-if="permission === 'default'" size="s" @press="requestPermission">{{
      t('settings.browser.allow')
    }}</Button>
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
