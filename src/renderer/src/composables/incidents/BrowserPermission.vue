<script setup lang="ts">
/** Says so if notifications are on and the browser does not allow them. A browser asks its user only after a press. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Button } from '../../ui'
import { useSystem } from '../system/system'
import { useTime } from '../time/time'

const { t } = useI18n()
const [system, time] = [useSystem(), useTime()]
const permission = computed(() => {
  // Read at each tick: the user can change it in the browser at any time.
  void time.nowMs
  return typeof Notification === 'undefined' ? 'denied' : Notification.permission
})
const ask = (): void => void Notification.requestPermission()
</script>

<template>
  <p
    v-if="system.status?.transport === 'loopback' && system.settings.notifications && permission !== 'granted'"
    class="permission"
  >
    {{ t(`settings.browser.${permission}`) }}
    <Button v-if="permission === 'default'" size="s" @press="ask">{{ t('settings.browser.allow') }}</Button>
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
