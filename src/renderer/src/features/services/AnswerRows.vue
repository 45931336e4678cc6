<script setup lang="ts">
/** One DNS name: where it points and why. Opened, it lists every member with its own reason. */
import { computed, ref } from 'vue'
import { ChevronDown, ChevronRight } from 'lucide-vue-next'
import type { Query } from '#contract/discovery'
import type { Candidate, Endpoint } from '#core/observe'
import { useConsole, useFailureFormatter, useFormat, useMessageFormatter } from '../../composables'
import { Badge, Button, CopyButton, IconButton } from '../../ui'
import { tr } from '../../ui/i18n'
import ConfirmButtons from './ConfirmButtons.vue'
import { useTimedQuery } from './useTimedQuery'

const ADDRESSES_SHOWN_MAX = 3

const props = defineProps<{ name: string; query: Query; canDeregister?: boolean }>()
const emit = defineEmits<{ deregister: [address: string] }>()
const [client, format, formatMessage, formatFailure] = [
  useConsole(),
  useFormat(),
  useMessageFormatter(),
  useFailureFormatter(),
]
const { result } = useTimedQuery(
  (at, signal) => client.call('discovery.resolve', { ...props.query, ...at }, { signal }),
  () => props.query,
)
const answer = computed(() => (result.value?.ok ? result.value.value : null))
const failure = computed(() => (result.value?.ok === false ? formatFailure(result.value.error) : null))
const isOpen = ref(false)
const members = computed((): readonly (Candidate | Endpoint)[] => [
  ...(answer.value?.endpoints ?? []),
  ...(answer.value?.excluded ?? []),
])

function lagText({ seconds, bytes, entries }: Endpoint['lag']): string {
  if (bytes === 0 && entries === 0) return tr`No lag`
  const known =
    seconds !== null ? format.value.milliseconds(seconds * 1_000) : bytes === null ? null : format.value.bytes(bytes)
  const lag =
    known ??
    (entries === null
      ? tr`Unknown`
      : entries === 1
        ? tr`${format.value.number(entries)} entry`
        : tr`${format.value.number(entries)} entries`)
  return tr`Lag: ${lag}`
}

const metricsOf = ({ role, lag, latencyMs }: Endpoint): string =>
  [
    ...(role === 'replica' ? [lagText(lag)] : []),
    ...(latencyMs === null ? [] : [tr`Latency: ${format.value.milliseconds(latencyMs)}`]),
  ].join(' · ')
</script>

<template>
  <tr :data-name="name">
    <th scope="row">
      <div class="line">
        <IconButton size="s" :label="tr`Explain ${name}`" :aria-expanded="isOpen" @press="isOpen = !isOpen">
          <component :is="isOpen ? ChevronDown : ChevronRight" :size="14" aria-hidden="true" />
        </IconButton>
        <span class="mono">{{ name }}</span>
        <CopyButton bare :text="name" :label="tr`Copy ${name}`" />
      </div>
    </th>
    <td>
      <template v-if="answer">
        <div v-for="each of answer.endpoints.slice(0, ADDRESSES_SHOWN_MAX)" :key="each.id" class="line">
          <span class="mono">{{ each.address }}</span>
          <span v-if="each.name !== each.address" class="faint">{{ each.name }}</span>
          <Badge v-for="tag of each.tags" :key="tag" outline>{{ tag }}</Badge>
        </div>
        <div v-if="answer.endpoints.length > ADDRESSES_SHOWN_MAX" class="line faint">
          {{ tr.context('services')`and ${answer.endpoints.length - ADDRESSES_SHOWN_MAX} more` }}
        </div>
        <div v-if="answer.endpoints.length === 0" class="line">
          <Badge v-if="answer.isStale" tone="unknown">{{ tr`Unknown` }}</Badge>
          <Badge v-else :tone="'role' in query && query.role === 'replica' ? 'neutral' : 'lost'">{{
            tr`Nobody`
          }}</Badge>
        </div>
      </template>
    </td>
    <td>
      <div class="line">
        <template v-if="answer">
          <Badge v-if="answer.isStale && answer.endpoints.length > 0" tone="risk">{{ tr`Stale` }}</Badge>
          <span
            >{{ formatMessage(answer.reason) }}
            {{ answer.via ? tr`Addresses are as seen from ${answer.via}.` : '' }}</span
          >
        </template>
        <span v-else-if="failure">{{ failure.text }} {{ failure.hint }}</span>
      </div>
      <ConfirmButtons
        v-if="answer && 'role' in query && query.role === 'primary'"
        :cluster-id="query.clusterId"
        :answer="answer"
      />
    </td>
  </tr>
  <tr v-for="each of isOpen ? members : []" :key="each.id" class="member">
    <th scope="row">
      <div class="line">
        <Badge :tone="'role' in each ? 'ok' : 'neutral'">{{ 'role' in each ? tr`Included` : tr`Excluded` }}</Badge>
        <span v-if="each.name !== each.address">{{ each.name }}</span>
      </div>
    </th>
    <td>
      <div class="line mono">{{ each.address ?? tr`Unknown` }}</div>
    </td>
    <td>
      <div class="line">
        <span
          >{{ formatMessage(each.reason) }}
          <span v-if="'role' in each" class="faint tabular">{{ metricsOf(each) }}</span></span
        >
        <Button v-if="canDeregister" class="end" size="s" variant="quiet" @press="emit('deregister', each.id)">
          {{ tr`Deregister` }}
        </Button>
      </div>
    </td>
  </tr>
</template>

<style scoped>
th,
td {
  padding: 2px var(--space-3);
  color: var(--text-1);
  font-size: inherit;
  font-weight: inherit;
  text-align: left;
  vertical-align: top;
  overflow-wrap: anywhere;
}
.line {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  min-height: 26px;
}
.member > * {
  background: var(--surface-1);
}
.member th {
  padding-left: calc(var(--space-3) + 32px);
}
.end {
  flex: none;
  margin-left: auto;
}
</style>
