<script setup lang="ts">
/** Status of the console, at the right end of the time bar. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAccess, useClusters, useConnection, useFormat, useRanking, useSystem } from '../../composables'

const access = useAccess()
const { t } = useI18n()
const clusters = useClusters()
const ranking = useRanking()
const system = useSystem()
const connection = useConnection()
const format = useFormat()
const clusterCount = computed(() => clusters.list?.length ?? 0)
const worst = computed(() => (['needs-you', 'watch'] as const).find((need) => ranking.countOf(need) > 0) ?? 'well')
const count = computed(() => ranking.countOf(worst.value))
/** "All healthy" can be shown only after every cluster has loaded. */
const isLoading = computed(
  () => worst.value === 'well' && (clusters.list?.some(({ id }) => ranking.isLoading(id)) ?? true),
)
const role = computed(() => (connection.state === 'connected' ? system.status?.ha?.role : undefined))
const database = computed(() => {
  const bytes = system.status?.databaseBytes
  return bytes === undefined || bytes === null
    ? t('shell.status.noHistory')
    : t('shell.status.database', { size: format.value.bytes(bytes) })
})
</script>

<template>
  <div class="cells">
    <RouterLink class="cell need" :class="worst" to="/">{{
      isLoading ? t('page.loading') : t(`overview.status.${worst}`, { n: count }, count)
    }}</RouterLink>
    <span v-if="clusters.list" class="cell minor">{{
      t('shell.status.clusters', { n: clusterCount }, clusterCount)
    }}</span>
    <span v-if="system.status" class="cell minor" :class="{ missing: system.status?.databaseBytes === null }">{{
      database
    }}</span>
    <RouterLink
      v-if="access.identity?.isSignedIn"
      class="cell user"
      to="/settings"
      :title="t('access.signedIn', { name: access.identity.name })"
      ><span>{{ access.identity.name }}</span> · {{ t(`access.roles.${access.identity.role}`) }}</RouterLink
    >
    <RouterLink v-if="role" class="cell need" :class="{ watch: role === 'isolated' }" to="/settings/about">{{
      t('shell.status.server', { role: t(`shell.status.roles.${role}`) })
    }}</RouterLink>
    <span v-if="connection.state !== 'connected'" class="cell firing" role="status">{{
      t(`shell.connection.${connection.state}`)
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
.needs-you {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.missing,
.watch {
  color: var(--state-risk);
}
@media (max-width: 1080px) {
  .minor {
    display: none;
  }
}
</style>
