<script setup lang="ts">
/** Discovers the engines on a host, or the clusters in pods, and offers to attach each. */
import { computed } from 'vue'
import { VIA_SSH_TIMEOUT_MS, type DiscoveredWorkload } from '#contract/attaching'
import { addressOf } from '#contract/engines'
import { isKubernetesAddress, textOf } from '#core/base'
import { Button } from '../../ui'
import { useEngines } from '../../composables/clusters/useEngines'
import { useConsole } from '../../composables/connection/console'
import { useRequest } from '../../composables/connection/useRequest'
import { labelIn, tr, translate } from '../../ui/i18n'
import FailureAdvice from './FailureAdvice.vue'
import { FOUND_POD_STATE_LABELS, foundStateLabels } from './labels'

const props = defineProps<{
  via: string
  sshConfig?: string | undefined
  kubeconfig?: string | undefined
  /** The user has asked for it already. */
  startsAtOnce?: boolean
}>()
const emit = defineEmits<{ attach: [address: string, workload: DiscoveredWorkload | undefined] }>()
const client = useConsole()
const engines = useEngines()
const discovery = useRequest((signal: AbortSignal) =>
  client.call(
    'engines.survey',
    {
      via: props.via,
      ...(props.sshConfig && { sshConfig: props.sshConfig }),
      ...(props.kubeconfig && { kubeconfig: props.kubeconfig }),
    },
    { signal, timeoutMs: VIA_SSH_TIMEOUT_MS },
  ),
)
if (props.startsAtOnce) void discovery.run()
const rows = computed(() =>
  discovery.value.value?.map(({ engine: id, endpoint, answers, isSecure, hasProcess, file, workload }) => {
    const engine = engines.value.find((each) => each.id === id)
    const state = answers ? 'answers' : endpoint === null ? (hasProcess ? 'silent' : 'configured') : 'secure'
    return {
      name: engine?.name ?? id,
      state,
      endpoint,
      file,
      workload,
      podState: answers ? 'answers' : isSecure ? 'secure' : 'silent',
      address: workload?.resource?.address ?? (engine && endpoint && addressOf(engine, endpoint, isSecure)),
    } as const
  }),
)
</script>

<template>
  <section class="survey" :aria-label="tr`Engines on ${via}`">
    <p class="ask">
      <Button :busy="discovery.busy.value" @press="discovery.run()">{{ tr`Discover engines` }}</Button
      ><small>{{
        isKubernetesAddress(via)
          ? tr`Lists the pods of ${via}, and connects to those that may run an engine. Changes nothing.`
          : tr`Inspects the processes, ports and configuration files of ${via}. Changes nothing.`
      }}</small>
    </p>
    <FailureAdvice v-if="discovery.failure.value" role="alert" :failure="discovery.failure.value" />
    <p v-else-if="rows?.length === 0" role="status">{{ tr`No engine was found on ${via}.` }}</p>
    <ul v-else-if="rows" class="q-divided">
      <li v-for="(row, at) of rows" :key="at">
        <span v-if="row.workload">
          <strong>{{ row.name }}</strong> {{ row.workload.namespace }}/{{ row.workload.name }}
          <small>{{
            row.workload.resource?.operator ||
            translate(textOf(row.workload, 'problem')) ||
            labelIn(FOUND_POD_STATE_LABELS, row.podState)
          }}</small>
          <small v-if="row.workload.members.length === 0" class="pod">{{ tr`no pods found` }}</small>
          <small v-for="{ pod, node, zone } of row.workload.members" :key="pod" class="pod mono">{{
            [pod, node ?? tr`not scheduled`, zone].filter(Boolean).join(' · ')
          }}</small>
        </span>
        <span v-else
          ><strong>{{ row.name }}</strong> {{ labelIn(foundStateLabels(row.endpoint ?? ''), row.state)
          }}<small v-if="row.file" class="mono">{{ row.file }}</small></span
        >
        <Button
          v-if="row.address"
          size="s"
          :aria-label="
            tr`Attach ${row.name} at ${(row.workload ? `${row.workload.namespace}/${row.workload.name}` : row.endpoint) ?? ''}`
          "
          @press="emit('attach', row.address, row.workload)"
          >{{ row.workload ? tr`Attach` : tr`Attach…` }}</Button
        >
      </li>
    </ul>
  </section>
</template>

<style scoped>
.survey {
  display: grid;
  gap: var(--space-2);
}
.ask {
  display: flex;
  align-items: center;
  gap: var(--space-3);
}
.ask > :first-child {
  flex: none;
}
ul {
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
li {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-3);
  min-height: 40px;
  padding: var(--space-1) var(--space-3);
  overflow-wrap: anywhere;
}
li > button {
  flex: none;
}
li small {
  margin-left: var(--space-2);
}
li .pod {
  display: block;
  margin-left: 0;
}
</style>
