<script setup lang="ts">
/** The role of this server and of its peers. */
import { useI18n } from 'vue-i18n'
import type { HaStatus } from '#contract/ha'
import { Badge, Panel } from '../../ui'

defineProps<{ status: HaStatus }>()
const { t } = useI18n()
const TONES = { active: 'ok', standby: 'neutral', electing: 'unknown', isolated: 'risk' } as const
</script>

<template>
  <Panel :heading="t('settings.ha.title')">
    <div class="content">
      <p>{{ t(`settings.ha.meanings.${status.role}`) }}</p>
      <ul class="servers">
        <li>
          <Badge :tone="TONES[status.role]">{{ t(`shell.status.roles.${status.role}`) }}</Badge>
          <span class="mono">{{ status.name }}</span>
          <span class="faint">{{ t('settings.ha.self') }}</span>
        </li>
        <li v-for="({ name, url, version, isActive }, at) in status.peers ?? []" :key="at">
          <Badge :tone="isActive ? 'ok' : 'neutral'">{{
            t(`shell.status.roles.${isActive ? 'active' : 'standby'}`)
          }}</Badge>
          <span class="mono">{{ name }}</span>
          <span class="faint">{{ url ? `${url} · ` : '' }}Quorate {{ version }}</span>
        </li>
      </ul>
      <p v-if="!status.peers?.length" class="faint">
        {{ t(status.peers === null ? 'settings.ha.peersUnknown' : 'settings.ha.noPeers') }}
      </p>
    </div>
  </Panel>
</template>

<style scoped>
.content,
.servers {
  display: grid;
  gap: var(--space-2);
  margin: 0;
  padding: 0;
}
li {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
</style>
