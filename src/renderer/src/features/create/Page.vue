<script setup lang="ts">
/** Creates a cluster of Quorate's agents, locally or on remote hosts. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { CREATE_TIMEOUT_MS } from '#contract/managed'
import { SHARD_NODES_MIN } from '#contract/shards'
import type { Failure } from '#core/base'
import {
  changedOptions,
  countsMembers,
  OPTION_NAMES,
  OPTIONS,
  PROTOCOL_NAMES,
  PROTOCOLS,
  toleratedBy,
  witnessesMax,
  type ProtocolName,
} from '#managed'
import { useClusters, useConsole, useFailureFormatter, useToasts } from '../../composables'
import { PROTOCOL_LABELS } from '../../composables/labels/managed'
import { Button, FailureNotice, Field, Segmented, TextInput } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import HostFields from './HostFields.vue'
import { parsePort, type ChosenHost } from './hosts'
import { BYZANTINE_TOLERANCE_LABELS, LOCAL_PROTOCOL_LABELS, LOCAL_TOLERANCE_LABELS } from './labels'
import ProtocolOptions from './ProtocolOptions.vue'
import QuorumDrawing from './QuorumDrawing.vue'
import ShardFields from './ShardFields.vue'

const NAME_MAX = 60
const describeFailure = useFailureFormatter()
const router = useRouter()
const client = useConsole()
const toasts = useToasts()
const clusters = useClusters()
const protocol = ref<ProtocolName>('raft')
const protocolInfo = computed(() => PROTOCOLS[protocol.value])
const size = ref(protocolInfo.value.sizes[1])
watch(protocolInfo, ({ sizes }) => {
  if (!sizes.includes(size.value)) size.value = sizes[1]
})
const protocolOptions = ref<ReturnType<typeof changedOptions>>({})
const witnessCounts = computed(() =>
  [0, 2, 4].filter((count) => count <= witnessesMax({ protocol: protocol.value, nodes: size.value })),
)
const witnesses = ref(0)
watch(witnessCounts, (counts) => {
  if (!counts.includes(witnesses.value)) witnesses.value = 0
})
// An R or W that exceeds the new cluster size is reset to a majority.
watch(size, (nodes) => {
  const over = OPTION_NAMES.filter(
    (option) => countsMembers(OPTIONS[option]) && Number(protocolOptions.value[option]) > nodes,
  )
  protocolOptions.value = { ...protocolOptions.value, ...Object.fromEntries(over.map((option) => [option, 0])) }
})
const all = computed(() => size.value + witnesses.value)
// Each group of a sharded cluster has three members, however many nodes there are.
const tolerated = computed(() =>
  toleratedBy({
    protocol: protocol.value,
    nodes: sharding.value ? SHARD_NODES_MIN : size.value,
    witnesses: witnesses.value,
    options: protocolOptions.value,
  }),
)
const isConsensus = computed(
  () => protocolInfo.value.leaderless !== true && protocolInfo.value.configurationGroup !== true,
)
const sizeLabel = computed(() =>
  sharding.value ? tr.context('shards')`Nodes` : isConsensus.value ? tr`Voters` : tr`Data members`,
)
const tolerance = computed(() =>
  sharding.value
    ? tr`Each group tolerates the loss of 1 member`
    : isConsensus.value
      ? protocolInfo.value.toleratesByzantine
        ? (findLabel(BYZANTINE_TOLERANCE_LABELS, String(size.value)) ?? '')
        : (findLabel(LOCAL_TOLERANCE_LABELS, String(size.value)) ?? '')
      : protocolInfo.value.leaderless
        ? tolerated.value === 0
          ? tr`Losing one member stops writes.`
          : tolerated.value === 1
            ? tr`Tolerates one failure.`
            : tr`Tolerates ${tolerated.value} failures.`
        : tolerated.value === 0
          ? tr`Losing one member stops writes.`
          : tolerated.value === 1
            ? tr`Tolerates one failure.`
            : tr`Tolerates ${tolerated.value} failures, one after the other.`,
)
const place = ref<'here' | 'there'>(router.currentRoute.value.query['on'] === 'hosts' ? 'there' : 'here')
const isRemote = computed(() => place.value === 'there')
const mayShard = computed(() => protocolInfo.value.mayShard === true && size.value >= SHARD_NODES_MIN)
const [shards, commit] = [ref(0), ref<'two-phase' | 'three-phase'>('two-phase')]
const sharding = computed(() =>
  mayShard.value && shards.value > 0
    ? { shards: shards.value, ...(!isRemote.value && { commit: commit.value }) }
    : null,
)
const chosenName = ref<string | null>(null)
/** An unused default name, shown until the user enters another. */
const freeName = computed(() => {
  const base = isRemote.value ? tr`Cluster` : tr`Local cluster`
  const taken = new Set(clusters.own.map((cluster) => cluster.name))
  for (let n = 1; ; n += 1) {
    const name = n === 1 ? base : `${base} ${n}`
    if (!taken.has(name)) return name
  }
})
const name = computed({ get: () => chosenName.value ?? freeName.value, set: (value) => (chosenName.value = value) })
const nameError = computed(() => (name.value.trim() === '' ? tr`The name must have 1 to 60 characters.` : null))
const hosts = shallowRef<readonly ChosenHost[]>([])
const hostFields = useTemplateRef<{ take(): void }>('hostFields')
const sshConfig = ref('')
const port = ref('')
const isPortWrong = ref(false)
watch(port, () => (isPortWrong.value = false))
const hostsMissing = ref(false)
watch(hosts, ({ length }) => {
  hostsMissing.value &&= length === 0
  failure.value = null
  // Give each host one voter, if that is a valid cluster size.
  if (length > all.value && protocolInfo.value.sizes.includes(length - witnesses.value))
    size.value = length - witnesses.value
})
const hostSettings = computed(() =>
  isRemote.value
    ? {
        hosts: hosts.value.map(({ name: host, address }) => ({
          name: host,
          ...(address.trim() !== '' && { address: address.trim() }),
        })),
        ...parsePort(port.value),
        ...(sshConfig.value.trim() !== '' && { sshConfig: sshConfig.value.trim() }),
      }
    : {},
)
const notice = useTemplateRef<{ $el: HTMLElement }>('notice')
// Scroll to the notice: the form grows above it when its fields reappear.
watch(notice, (shown) => shown?.$el.scrollIntoView({ block: 'center' }))
const busy = ref(false)
const failure = shallowRef<Failure | null>(null)

async function start(): Promise<void> {
  if (nameError.value || busy.value) return
  hostFields.value?.take()
  hostsMissing.value = isRemote.value && hosts.value.length === 0
  isPortWrong.value = isRemote.value && parsePort(port.value) === null
  if (hostsMissing.value || isPortWrong.value) return
  busy.value = true
  failure.value = null
  const from = router.currentRoute.value.path
  const options = changedOptions(
    protocol.value,
    {},
    { ...protocolOptions.value, ...(sharding.value && { prefer: [] }) },
  )
  // The request is not tied to this page, which the user may leave before the response arrives.
  const result = await client.call(
    'sandbox.create',
    {
      name: name.value.trim(),
      nodes: size.value,
      protocol: protocol.value,
      options,
      ...(witnesses.value > 0 && { witnesses: witnesses.value }),
      ...sharding.value,
      ...hostSettings.value,
    },
    { timeoutMs: CREATE_TIMEOUT_MS },
  )
  busy.value = false
  const isStillOnPage = router.currentRoute.value.path === from
  if (!result.ok) {
    failure.value = result.error
    if (!isStillOnPage) toasts.fail(failedTitle.value, result.error)
    return
  }
  if (isStillOnPage)
    await router.push({ name: sharding.value ? 'shards' : 'topology', params: { clusterId: result.value.id } })
  else toasts.show(tr`${result.value.name} was created`)
}
const failedTitle = computed(() =>
  isRemote.value ? tr`Could not create the cluster` : tr`Could not start the local cluster`,
)
const startText = computed(() => {
  if (busy.value) return isRemote.value ? tr`Setting up the hosts` : tr`Starting the processes`
  return isRemote.value
    ? tr`Start a ${all.value}-node cluster on these hosts`
    : tr`Start a local ${all.value}-node cluster`
})
</script>

<template>
  <div class="q-page create">
    <header class="q-row">
      <h1 class="q-grow">{{ tr`Create a cluster` }}</h1>
      <RouterLink
        to="/adopt"
        :title="
          tr`Manage a cluster that another Quorate console started on your hosts, even if that console is lost. Its members keep running.`
        "
        >{{ tr`Adopt a cluster` }}</RouterLink
      >
    </header>
    <form @submit.prevent="start">
      <div class="intro">
        <div class="words">
          <h2>{{ isRemote ? tr`Start a cluster on your hosts` : tr`Start a local cluster` }}</h2>
          <p class="text">
            {{
              isRemote
                ? tr`Quorate installs the cluster over SSH, in one directory under your home directory, and does not need root. The cluster keeps running when Quorate is closed.`
                : tr`Runs real processes on this computer, each with its own data directory, loopback sockets and a log that is flushed to disk. You can kill, pause and partition them safely.`
            }}
          </p>
        </div>
        <QuorumDrawing
          class="drawing"
          :voters="size"
          :witnesses="witnesses"
          :needed="size - tolerated"
          :route="protocolInfo.leaderless ? null : (protocolInfo.route ?? 'star')"
          :label="tolerance"
        />
      </div>
      <Field :label="tr`Runs on`">
        <Segmented
          v-model="place"
          :label="tr`Runs on`"
          :disabled="busy"
          :options="[
            { value: 'here', text: tr`This computer` },
            { value: 'there', text: tr`Remote hosts` },
          ]"
        />
      </Field>
      <HostFields
        v-if="isRemote"
        ref="hostFields"
        v-model="hosts"
        v-model:config="sshConfig"
        v-model:port="port"
        :nodes="all"
        :tolerated="tolerated"
        :error="hostsMissing ? tr`At least one host is required.` : null"
        :is-port-wrong="isPortWrong"
        :under-way="busy || failure !== null"
        :busy="busy"
      />
      <Field :label="tr`Protocol`" :hint="labelIn(LOCAL_PROTOCOL_LABELS, protocol)">
        <Segmented
          v-model="protocol"
          class="kinds"
          :label="tr`Protocol`"
          :options="PROTOCOL_NAMES.map((value) => ({ value, text: labelIn(PROTOCOL_LABELS, value) }))"
        />
      </Field>
      <div class="fields">
        <Field :label="sizeLabel" :hint="tolerance">
          <Segmented
            v-model="size"
            :label="sizeLabel"
            :options="protocolInfo.sizes.map((value) => ({ value, text: String(value) }))"
          />
        </Field>
        <Field :label="tr`Name`" :error="nameError"><TextInput v-model="name" :maxlength="NAME_MAX" /></Field>
      </div>
      <Field
        v-if="witnessCounts.length > 1"
        :label="tr`Witnesses`"
        :hint="tr`Additional members that hold no data and only vote on membership.`"
      >
        <Segmented
          v-model="witnesses"
          :label="tr`Witnesses`"
          :options="witnessCounts.map((value) => ({ value, text: String(value) }))"
        />
      </Field>
      <ShardFields v-if="mayShard" v-model="shards" v-model:commit="commit" :is-on-hosts="isRemote" />
      <ProtocolOptions v-model="protocolOptions" :protocol="protocol" :nodes="size" :is-sharded="sharding !== null" />
      <FailureNotice
        v-if="failure"
        ref="notice"
        severity="critical"
        :words="failure && describeFailure(failure)"
        :title="failedTitle"
      />
      <div class="foot">
        <Button variant="primary" size="l" type="submit" :busy="busy">{{ startText }}</Button>
        <span v-if="busy && isRemote" class="faint">{{
          tr`The first upload to a host is under 1 MB, or about 50 MB if it has no Node.js. You can leave this page.`
        }}</span>
      </div>
    </form>
  </div>
</template>

<style scoped>
.create {
  max-width: 680px;
}
form {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  padding: var(--space-5);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.intro {
  display: flex;
  gap: var(--space-4);
  align-items: center;
  justify-content: space-between;
}
.words {
  display: grid;
  gap: var(--space-2);
}
.drawing {
  margin: -6px 0;
}
h2 {
  font-size: var(--text-l);
}
.text {
  color: var(--text-2);
}
form .kinds {
  display: flex;
  flex-wrap: wrap;
}
.kinds > :deep(*) {
  flex: 1 0 24%;
}
/* The consensus protocols fill the first row. */
.kinds > :deep(:nth-of-type(-n + 3)) {
  flex-basis: 30%;
}
.fields {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: var(--space-4);
  align-items: start;
}
.foot {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-3);
  margin-top: auto;
  padding-top: var(--space-1);
}
@media (max-width: 760px) {
  .fields {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
