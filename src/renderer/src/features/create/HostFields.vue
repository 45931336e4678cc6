<script setup lang="ts">
/**
 * Selects the hosts of a new cluster, from the SSH configuration or by typing. During setup, it shows the progress of
 * each host.
 */
import { computed, ref, watch } from 'vue'
import { CircleCheck, CircleDashed, CircleX, MessageCircleQuestion, Plus, X } from 'lucide-vue-next'
import { PORT_MAX, PORT_MIN } from '#contract/fields'
import { textOf } from '#core/base'
import { useConsole, useHosts, useRequest } from '../../composables'
import { HOST_STATE_LABELS } from '../../composables/labels/hosts'
import { Button, Field, IconButton, Spinner, TextInput } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { colocatedVoterCount, membersAt, withHosts, type ChosenHost } from './hosts'

const props = defineProps<{
  nodes: number
  tolerated: number
  error: string | null
  isPortWrong: boolean
  /** Setup is in progress, or has been attempted. */ underWay: boolean
  busy: boolean
}>()
const chosen = defineModel<readonly ChosenHost[]>({ required: true })
const config = defineModel<string>('config', { required: true })
const port = defineModel<string>('port', { required: true })
const SUGGESTIONS_MAX = 12
const DEBOUNCE_MS = 400
const ICONS = {
  waiting: CircleDashed,
  asking: MessageCircleQuestion,
  connecting: Spinner,
  entering: Spinner,
  ready: CircleCheck,
  failed: CircleX,
} as const
const client = useConsole()
const hosts = useHosts()
const typed = ref('')
const known = useRequest((signal: AbortSignal) =>
  client.call('hosts.list', config.value.trim() === '' ? {} : { sshConfig: config.value.trim() }, { signal }),
)
void known.run()
watch(config, (_now, _before, onCleanup) => {
  const timer = setTimeout(() => void known.run(), DEBOUNCE_MS)
  onCleanup(() => clearTimeout(timer))
})
const suggestions = computed(() =>
  (known.value.value ?? []).filter(
    ({ name }) => name.includes(typed.value.trim()) && !chosen.value.some((each) => each.name === name),
  ),
)
const colocatedVoters = computed(() => colocatedVoterCount(chosen.value.length, props.nodes, props.tolerated))

function take(text = typed.value): void {
  chosen.value = withHosts(chosen.value, text)
  typed.value = ''
}
const remove = (name: string): void => void (chosen.value = chosen.value.filter((each) => each.name !== name))
const setAddress = (name: string, address: string): void =>
  void (chosen.value = chosen.value.map((each) => (each.name === name ? { name, address } : each)))
defineExpose({ take })
</script>

<template>
  <div class="hosts">
    <template v-if="!busy">
      <!-- Enter adds the host; it does not start the cluster. -->
      <div class="entry" @keydown.enter.prevent="take()">
        <Field :label="tr`Hosts`" :hint="tr`SSH host names or aliases, separated by commas.`" :error="error"
          ><TextInput v-model="typed" mono placeholder="db1, admin@10.0.0.5" :maxlength="1024"
        /></Field>
        <Button class="add" :disabled="typed.trim() === ''" @press="take()">{{ tr`Add` }}</Button>
      </div>
      <div v-if="suggestions.length" class="known" role="group" :aria-label="tr`From your SSH configuration`">
        <Button
          v-for="{ name, address } of suggestions.slice(0, SUGGESTIONS_MAX)"
          :key="name"
          size="s"
          :title="address"
          @press="take(name)"
          ><template #icon><Plus :size="12" aria-hidden="true" /></template>{{ name }}</Button
        >
        <span v-if="suggestions.length > SUGGESTIONS_MAX" class="faint">{{
          suggestions.length - SUGGESTIONS_MAX === 1
            ? tr`1 more; type to find it`
            : tr`${suggestions.length - SUGGESTIONS_MAX} more; type to find them`
        }}</span>
      </div>
    </template>
    <table v-if="chosen.length">
      <thead>
        <tr>
          <th scope="col">{{ tr`Host` }}</th>
          <th scope="col">{{ tr.context('hosts')`Runs` }}</th>
          <th v-if="underWay" scope="col">{{ tr`State` }}</th>
          <th v-if="!busy" scope="col">{{ tr`Peer address` }}</th>
          <th v-if="!busy" />
        </tr>
      </thead>
      <tbody>
        <tr v-for="({ name, address }, at) of chosen" :key="name">
          <th scope="row">{{ name }}</th>
          <td>{{ membersAt(at, chosen.length, nodes).join(', ') || tr`none` }}</td>
          <td v-if="underWay">
            <span class="state" :class="hosts.stateOf(name)"
              ><component :is="ICONS[hosts.stateOf(name)]" :size="14" aria-hidden="true" />{{
                labelIn(HOST_STATE_LABELS, hosts.stateOf(name))
              }}</span
            >
          </td>
          <td v-if="!busy">
            <TextInput
              :model-value="address"
              mono
              :label="tr`Peer address of ${name}`"
              :placeholder="tr`same as SSH`"
              :maxlength="253"
              @update:model-value="setAddress(name, $event)"
            />
          </td>
          <td v-if="!busy" class="remove">
            <IconButton size="s" :label="tr`Remove ${name}`" @press="remove(name)"><X :size="13" /></IconButton>
          </td>
        </tr>
      </tbody>
    </table>
    <p v-if="colocatedVoters !== null" class="crowded">
      {{ tr`Losing ${chosen[0]?.name ?? ''} would stop writes: it runs ${colocatedVoters} of ${nodes} voters.` }}
    </p>
    <Field
      v-if="!busy"
      inline
      :label="tr`Port on each host`"
      :hint="tr`If a host runs several members, they use consecutive ports starting from this one.`"
      :error="isPortWrong ? tr`The port must be a number from ${PORT_MIN} to ${PORT_MAX}.` : null"
    >
      <TextInput v-model="port" class="port" mono inputmode="numeric" :placeholder="tr`any free`" :maxlength="5" />
    </Field>
    <details v-show="!busy">
      <summary>{{ tr`Custom SSH configuration` }}</summary>
      <Field
        class="path"
        :label="tr`File path`"
        :hint="tr`Same as ssh -F. The path is saved with the cluster.`"
        :error="translate(known.failure.value && textOf(known.failure.value, 'message')) || null"
        ><TextInput v-model="config" mono placeholder="~/.ssh/config" :maxlength="1024"
      /></Field>
    </details>
  </div>
</template>

<style scoped>
.hosts {
  display: grid;
  gap: var(--space-3);
}
.entry {
  position: relative;
}
.add {
  position: absolute;
  top: 22px;
  right: 0;
}
.entry :deep(.control) {
  padding-right: 64px;
}
.known {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1);
}
table {
  width: 100%;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  border-spacing: 0;
  border-collapse: separate;
}
th,
td {
  height: 36px;
  padding: 0 var(--space-3);
  text-align: left;
}
thead th {
  height: 26px;
  color: var(--text-3);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
tbody > tr > * {
  border-top: 1px solid var(--line);
}
.state {
  display: flex;
  align-items: center;
  gap: 6px;
  color: var(--text-2);
}
.ready > :first-child {
  color: var(--state-ok);
}
.asking {
  color: var(--text-1);
  font-weight: var(--weight-medium);
}
.failed {
  color: var(--state-lost);
}
.remove {
  width: 1px;
  padding-left: 0;
  padding-right: var(--space-2);
}
.crowded {
  color: var(--state-risk);
  font-size: var(--text-s);
}
summary {
  width: fit-content;
  color: var(--text-2);
  font-weight: var(--weight-medium);
  cursor: pointer;
}
.port {
  width: 104px;
}
.path {
  padding-top: var(--space-2);
}
</style>
