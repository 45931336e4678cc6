<script setup lang="ts">
/** A host is added with what runs on it: members of an attached cluster, engines to attach, or a managed cluster. */
import { computed, ref } from 'vue'
import { useRouter } from 'vue-router'
import type { MemberOnHost } from '#contract/hosts'
import EngineDiscovery from '../../components/engines/EngineDiscovery.vue'
import HostAccessButton from '../../components/hosts/HostAccessButton.vue'
import { useClusters, useConsole, useRequest } from '../../composables'
import { Button, Dialog, Field, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const SUGGESTIONS_MAX = 12
const props = defineProps<{ members: readonly MemberOnHost[] }>()
const emit = defineEmits<{ close: [] }>()
const [client, clusters, router] = [useConsole(), useClusters(), useRouter()]
const entered = ref('')
const host = computed(() => entered.value.trim())
const { run, value: known } = useRequest((signal) => client.call('hosts.list', {}, { signal }))
void run()
const suggestions = computed(() =>
  known.value?.filter(({ name }) => name.includes(host.value)).slice(0, SUGGESTIONS_MAX),
)
const withoutAccess = computed(() =>
  (clusters.list ?? []).filter(({ id, isManaged, site }) => {
    const own = props.members.filter(({ clusterId }) => clusterId === id)
    return !isManaged && !site && (own.length === 0 || own.some(({ hasAccess }) => !hasAccess))
  }),
)
</script>

<template>
  <Dialog :open="true" :width-px="640" :title="tr`Add host`" @update:open="emit('close')">
    <div class="q-stack">
      <h3 v-if="withoutAccess.length">{{ tr`The hosts of an attached cluster` }}</h3>
      <div v-for="{ id, name } of withoutAccess" :key="id" class="q-row cluster" role="group" :aria-label="name">
        {{ name }}<HostAccessButton :cluster-id="id" size="s" @saved="emit('close')" />
      </div>
      <h3>{{ tr`A host with clusters to attach` }}</h3>
      <Field :label="tr`SSH host`" :hint="tr`The host name as you would pass it to ssh.`"
        ><TextInput v-model="entered" mono
      /></Field>
      <div v-if="suggestions?.length" class="q-row" role="group" :aria-label="tr`From your SSH configuration`">
        <Button v-for="{ name } of suggestions" :key="name" size="s" @press="entered = name">{{ name }}</Button>
      </div>
      <EngineDiscovery
        v-if="host"
        :key="host"
        :via="host"
        @attach="router.push({ name: 'attach', query: { address: $event, via: host } })"
      />
    </div>
    <template #foot>
      <Button @press="router.push({ name: 'create', query: { on: 'hosts' } })">{{ tr`New cluster on hosts` }}</Button>
      <Button @press="router.push('/adopt')">{{ tr`Adopt a cluster` }}</Button>
      <Button @press="emit('close')">{{ tr`Cancel` }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
h3 {
  font-size: var(--text-m);
}
.cluster {
  justify-content: space-between;
}
</style>
