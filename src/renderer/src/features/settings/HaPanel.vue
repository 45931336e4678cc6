<script setup lang="ts">
/** The role of this server and of its peers. */
import type { HaStatus } from '#contract/ha'
import { STATUS_ROLE_LABELS } from '../../composables/labels/settings'
import { Badge, Panel } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { HA_MEANING_LABELS } from './labels'

defineProps<{ status: HaStatus }>()
const TONES = { active: 'ok', standby: 'neutral', electing: 'unknown', isolated: 'risk' } as const
</script>

<template>
  <Panel :heading="tr`High availability`">
    <div class="content">
      <p>{{ labelIn(HA_MEANING_LABELS, status.role) }}</p>
      <ul class="servers">
        <li>
          <Badge :tone="TONES[status.role]">{{ labelIn(STATUS_ROLE_LABELS, status.role) }}</Badge>
          <span class="mono">{{ status.name }}</span>
          <span class="faint">{{ tr`This server` }}</span>
        </li>
        <li v-for="({ name, url, version, isActive }, at) in status.peers ?? []" :key="at">
          <Badge :tone="isActive ? 'ok' : 'neutral'">{{ isActive ? tr.context('shell')`Active` : tr`Standby` }}</Badge>
          <span class="mono">{{ name }}</span>
          <span class="faint">{{ url ? `${url} · ` : '' }}Quorate {{ version }}</span>
        </li>
      </ul>
      <p v-if="!status.peers?.length" class="faint">
        {{ status.peers === null ? tr`The state of the other servers is unknown.` : tr`No other server is running.` }}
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
