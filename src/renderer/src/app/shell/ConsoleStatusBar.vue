<script setup lang="ts">
/** Status of the console, at the right end of the time bar. */
import { computed } from 'vue'
import { CONDITION_NAMES, CONDITIONS } from '#core/observe'
import { useAccess, useClusters, useConnection, useRanking, useSystem, useTime } from '../../composables'
import { ACCESS_ROLE_LABELS, STATUS_ROLE_LABELS } from '../../composables/labels/settings'
import { TONES } from '../../composables/ranking/model'
import { labelIn, tr, translate } from '../../ui/i18n'
import { SHELL_CONNECTION_LABELS } from './labels'

const access = useAccess()
const clusters = useClusters()
const ranking = useRanking()
const system = useSystem()
const connection = useConnection()
const time = useTime()
const conditions = computed(() =>
  ranking.ranked.flatMap(({ cluster, condition }) => (ranking.isLoading(cluster.id) ? [] : condition)),
)
const worst = computed(() => CONDITIONS.find((each) => conditions.value.includes(each)) ?? 'healthy')
const count = computed(() => conditions.value.filter((each) => each === worst.value).length)
/** "All healthy" can be shown only after every cluster has loaded. */
const isLoading = computed(
  () => worst.value === 'healthy' && (clusters.list?.some(({ id }) => ranking.isLoading(id)) ?? true),
)
/** Beside a recording's clock, a bare count would pass for the recording's. */
const summary = computed(() => {
  const status = tr`${count.value} ${translate(CONDITION_NAMES[worst.value])}`
  return time.recording ? tr`Live: ${status}` : status
})
const role = computed(() => (connection.state === 'connected' ? system.status?.ha?.role : undefined))
</script>

<template>
  <div class="cells">
    <RouterLink v-if="isLoading || count > 0" class="cell need" :class="TONES[worst]" to="/">{{
      isLoading ? tr`Loading…` : summary
    }}</RouterLink>
    <span v-if="system.status?.databaseBytes === null" class="cell risk">{{ tr`No history` }}</span>
    <RouterLink
      v-if="access.identity?.isSignedIn"
      class="cell user"
      to="/settings"
      :title="tr`Signed in as ${access.identity.name}`"
      ><span>{{ access.identity.name }}</span> · {{ labelIn(ACCESS_ROLE_LABELS, access.identity.role) }}</RouterLink
    >
    <RouterLink v-if="role" class="cell need" :class="{ risk: role === 'isolated' }" to="/settings">{{
      tr`Server: ${labelIn(STATUS_ROLE_LABELS, role)}`
    }}</RouterLink>
    <span v-if="connection.state !== 'connected'" class="cell firing" role="status">{{
      labelIn(SHELL_CONNECTION_LABELS, connection.state)
    }}</span>
  </div>
</template>

<style scoped>
.cells {
  display: flex;
  align-items: center;
  margin-left: var(--space-1);
  color: var(--text-2);
  font-size: var(--text-s);
  white-space: nowrap;
  font-variant-numeric: tabular-nums;
}
.cell {
  padding: 0 var(--space-2);
  border-left: 1px solid var(--line-strong);
}
.user span {
  display: inline-block;
  max-width: 20ch;
  overflow: hidden;
  text-overflow: ellipsis;
  vertical-align: bottom;
}
.user,
.need {
  color: inherit;
}
.firing,
.lost {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.risk {
  color: var(--state-risk);
}
</style>
