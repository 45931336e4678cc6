<script setup lang="ts">
/** Discovers the engines on a host, or the clusters in pods, and offers to attach each. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { VIA_SSH_TIMEOUT_MS, type DiscoveredWorkload } from '#contract/attaching'
import { addressOf } from '#contract/engines'
import { isKubernetesAddress, textOf } from '#core/base'
import { Button } from '../../ui'
import { useEngines } from '../../composables/clusters/useEngines'
import { useConsole } from '../../composables/connection/console'
import { useRequest } from '../../composables/connection/useRequest'
import FailureAdvice from './FailureAdvice.vue'
import { useTranslation } from '../../composables'

const props = defineProps<{
  via: string
  sshConfig?: string | undefined
  kubeconfig?: string | undefined
  /** The user has asked for it already. */
  startsAtOnce?: boolean
}>()
const emit = defineEmits<{ attach: [address: string, workload: DiscoveredWorkload | undefined] }>()
const { t } = useI18n()
const translate = useTranslation()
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
    }
  }),
)
</script>

<template>
  <section class="survey" :aria-label="t('attach.found.title', { host: via })">
    <p class="ask">
      <Button :busy="discovery.busy.value" @press="discovery.run()">{{ t('attach.found.ask') }}</Button
      ><small>{{ t(isKubernetesAddress(via) ? 'attach.found.podsHint' : 'attach.found.hint', { host: via }) }}</small>
    </p>
    <FailureAdvice v-if="discovery.failure.value" role="alert" :failure="discovery.failure.value" />
    <p v-else-if="rows?.length === 0" role="status">{{ t('attach.found.none', { host: via }) }}</p>
    <ul v-else-if="rows" class="q-divided">
      <li v-for="(row, at) of rows" :key="at">
        <span v-if="row.workload">
          <strong>{{ row.name }}</strong> {{ row.workload.namespace }}/{{ row.workload.name }}
          <small>{{
            row.workload.resource?.operator ||
            translate(textOf(row.workload, 'problem')) ||
            t(`attach.found.podStates.${row.podState}`)
          }}</small>
          <small v-if="row.workload.members.length === 0" class="pod">{{ t('attach.found.noPods') }}</small>
          <small v-for="{ pod, node, zone } of row.workload.members" :key="pod" class="pod mono">{{
            [pod, node ?? t('attach.found.unscheduled'), zone].filter(Boolean).join(' · ')
          }}</small>
        </span>
        <span v-else
          ><strong>{{ row.name }}</strong> {{ t(`attach.found.states.${row.state}`, { endpoint: row.endpoint })
          }}<small v-if="row.file" class="mono">{{ row.file }}</small></span
        >
        <Button
          v-if="row.address"
          size="s"
          :aria-label="
            t('attach.found.attachOne', {
              name: row.name,
              endpoint: row.workload ? `${row.workload.namespace}/${row.workload.name}` : row.endpoint,
            })
          "
          @press="emit('attach', row.address, row.workload)"
          >{{ t(row.workload ? 'attach.attach' : 'attach.found.attach') }}</Button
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
