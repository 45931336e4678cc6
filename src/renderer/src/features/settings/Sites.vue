<script setup lang="ts">
/** Lists the servers whose clusters this console shows, with the state of each connection. */
import { computed, reactive, shallowRef, watch } from 'vue'
import type { Site } from '#contract/sites'
import { failureText, useConsole, useFormat, useRequest, useSites, useToasts } from '../../composables'
import { useSiteFailure } from '../../composables/sites/useSiteFailure'
import { Badge, Button, Panel } from '../../ui'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import AddButton from '../../components/editing/AddButton.vue'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import { SITE_ROLE_LABELS, SITE_STATE_LABELS } from '../../composables/labels/settings'
import { labelIn, tr } from '../../ui/i18n'
import SiteForm from './SiteForm.vue'

const client = useConsole()
const sites = useSites()
const format = useFormat()
const toasts = useToasts()
const describe = useSiteFailure()
const renewed = shallowRef<Site | null>(null)

const { run: load, value: entries } = useRequest(() => client.call('resources.list', { kind: 'site' }))
watch(
  () => sites.list.map(({ name }) => name).join(),
  () => load(),
  { immediate: true },
)
const declared = computed(() => (entries.value ?? []).flatMap(({ name, isDeclared }) => (isDeclared ? [name] : [])))

const detailsOf = ({ url, via, clusters, server, lastSeenAtMs, isTokenSaved }: Site): string =>
  [
    url,
    via !== null && tr`through ${via}`,
    clusters === 1 ? tr`1 cluster` : tr`${clusters} clusters`,
    server && tr`${server.user} (${labelIn(SITE_ROLE_LABELS, server.role)})`,
    server && `Quorate ${server.version}`,
    server?.keyExchange &&
      (typeof server.keyExchange === 'string' ? tr`key exchange ${server.keyExchange}` : tr`key exchange unknown`),
    server?.clockAheadMs &&
      (server.clockAheadMs > 0
        ? tr`its clock is ${format.value.duration(Math.abs(server.clockAheadMs))} ahead`
        : tr`its clock is ${format.value.duration(Math.abs(server.clockAheadMs))} behind`),
    lastSeenAtMs !== null && tr`last seen ${format.value.when(lastSeenAtMs)}`,
    !isTokenSaved && tr`the token is not saved`,
  ]
    .filter(Boolean)
    .join(' · ')

const busy = reactive(new Set<string>())
async function retry(name: string): Promise<void> {
  busy.add(name)
  const result = await client.call('sites.retry', { name })
  busy.delete(name)
  if (!result.ok) toasts.fail(`${tr`Retry now`}: ${name}`, result.error)
}
</script>

<template>
  <div class="q-page narrow">
    <Panel :heading="tr`Sites`">
      <template #tools
        ><AddButton v-slot="{ close }" :text="tr`Add site`"><SiteForm @close="close" /></AddButton
      ></template>
      <p v-if="sites.list.length === 0" class="faint">
        {{
          tr`A site is a server that runs quorate serve beside its clusters. Those clusters appear here alongside your own.`
        }}
      </p>
      <ul v-else>
        <li v-for="site of sites.list" :key="site.name">
          <div class="q-row">
            <b>{{ site.name }}</b>
            <DisabledBadge v-if="site.state === 'disabled'" role="status" />
            <Badge v-else role="status" :tone="site.server ? 'ok' : site.failure ? 'risk' : 'unknown'">{{
              labelIn(SITE_STATE_LABELS, site.state)
            }}</Badge>
            <span class="q-grow" />
            <Button
              v-if="site.failure"
              size="s"
              :busy="busy.has(site.name)"
              :aria-label="`${tr`Retry now`}: ${site.name}`"
              @press="retry(site.name)"
              >{{ tr`Retry now` }}</Button
            >
            <DeclaredBadge v-if="declared.includes(site.name)" />
            <template v-else>
              <Button size="s" :aria-label="`${tr`Replace token`}: ${site.name}`" @press="renewed = site">{{
                tr`Replace token`
              }}</Button>
              <ResourceActions
                kind="site"
                :entry="{ name: site.name, enabled: site.state !== 'disabled' }"
                :removal="
                  tr`The site’s clusters will disappear from this app, and the token will be forgotten. The server is not affected.`
                "
              />
            </template>
          </div>
          <p v-if="site.failure">{{ failureText(describe(site.failure)) }}</p>
          <small>{{ detailsOf(site) }}</small>
        </li>
      </ul>
      <SiteForm v-if="renewed" :site="renewed" @close="renewed = null" />
    </Panel>
  </div>
</template>

<style scoped>
li:not(:last-child) {
  margin-bottom: var(--space-3);
  padding-bottom: var(--space-3);
  border-bottom: 1px solid var(--line);
  overflow-wrap: anywhere;
}
li p {
  font-size: var(--text-s);
}
</style>
