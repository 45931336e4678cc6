<script setup lang="ts">
/** The routes, live or at a past moment, with adding and removing one. */
import { computed, ref } from 'vue'
import { ROUTE_LIMITS } from '#contract/routes'
import { useAccess, useConsole, useFailureFormatter, useToasts } from '#renderer/composables'
import AddButton from '#renderer/components/editing/AddButton.vue'
import { ConfirmDialog, FailureNotice, Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import { useTimedQuery } from '../useTimedQuery'
import RouteCard from './RouteCard.vue'
import RouteForm from './RouteForm.vue'

defineProps<{ atMs: number | null }>()
const client = useConsole()
const access = useAccess()
const toasts = useToasts()
const describe = useFailureFormatter()
const { result: listed, refresh } = useTimedQuery((_at, signal) => client.call('routes.list', {}, { signal }))
const routes = computed(() => (listed.value?.ok ? listed.value.value : null))
const removed = ref<string | null>(null)

async function remove(name: string): Promise<void> {
  removed.value = null
  const result = await client.call('routes.remove', { name }, { timeoutMs: ROUTE_LIMITS.changeTimeoutMs })
  const title = `${tr`Remove`}: ${name}`
  if (!result.ok) toasts.fail(title, result.error)
  else if (!result.value.isStopped)
    toasts.show(title, tr`The route’s proxy could not be stopped yet. The console keeps trying.`, 'warning')
  await refresh()
}
</script>

<template>
  <Panel :heading="tr`Routes`" data-testid="routes">
    <template v-if="access.canAll('admin') && atMs === null" #tools>
      <AddButton v-slot="{ close }" :text="tr`Add a route`"><RouteForm @added="refresh" @close="close" /></AddButton>
    </template>
    <FailureNotice v-if="listed?.ok === false" :words="describe(listed.error)" />
    <p v-if="routes?.length === 0" class="faint">
      {{
        tr`A route is a port that always forwards to the right member. Quorate runs HAProxy for it, which keeps running when the console stops.`
      }}
    </p>
    <ul v-else>
      <RouteCard
        v-for="route of routes"
        :key="route.name"
        :route="route"
        :at-ms="atMs"
        @changed="refresh"
        @remove="removed = route.name"
      />
    </ul>
    <ConfirmDialog
      v-if="removed !== null"
      open
      :title="tr`Remove the route ${removed}?`"
      :description="tr`The route’s proxy will stop, and all connections through it will be closed.`"
      :confirm="tr`Remove`"
      @confirm="remove(removed)"
      @update:open="removed = null"
    />
  </Panel>
</template>
