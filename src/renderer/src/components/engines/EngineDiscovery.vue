<script setup lang="ts">
/** Discovers the engines on a host and offers to attach each. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { VIA_SSH_TIMEOUT_MS } from '../../../../contract/attaching'
import { addressOf } from '../../../../contract/engines'
import { Button } from '../../ui'
import { useEngines } from '../../composables/clusters/useEngines'
import { useConsole } from '../../composables/connection/console'
import { useRequest } from '../../composables/connection/useRequest'
import FailureAdvice from './FailureAdvice.vue'

const props = defineProps<{ via: string; sshConfig?: string | undefined }>()
const emit = defineEmits<{ attach: [address: string] }>()
const { t } = useI18n()
const client = useConsole()
const engines = useEngines()
const discovery = useRequest((signal: AbortSignal) =>
  client.call(
    'engines.survey',
    { via: props.via, ...(props.sshConfig && { sshConfig: props.sshConfig }) },
    { signal, timeoutMs: VIA_SSH_TIMEOUT_MS },
  ),
)
const rows = computed(() =>
  discovery.value.value?.map(({ engine: id, endpoint, answers, isSecure, hasProcess, file }) => {
    const engine = engines.value.find((each) => each.id === id)
    const state = answers ? 'answers' : endpoint === null ? (hasProcess ? 'silent' : 'configured') : 'secure'
    return {
      name: engine?.name ?? id,
      state,
      endpoint,
      file,
      address: engine && endpoint && addressOf(engine, endpoint, isSecure),
    }
  }),
)
</script>

<template>
  <section class="survey" :aria-label="t('attach.found.title', { host: via })">
    <p class="ask">
      <Button :busy="discovery.busy.value" @press="discovery.run()">{{ t('attach.found.ask') }}</Button
      ><small>{{ t('attach.found.hint', { host: via }) }}</small>
    </p>
    <FailureAdvice v-if="discovery.failure.value" role="alert" :failure="discovery.failure.value" />
    <p v-else-if="rows?.length === 0" role="status">{{ t('attach.found.none', { host: via }) }}</p>
    <ul v-else-if="rows">
      <li v-for="(row, at) of rows" :key="at">
        <span
          ><strong>{{ row.name }}</strong> {{ t(`attach.found.states.${row.state}`, { endpoint: row.endpoint })
          }}<small v-if="row.file" class="mono">{{ row.file }}</small></span
        >
        <Button
          v-if="row.address"
          size="s"
          :aria-label="t('attach.found.attachOne', { name: row.name, endpoint: row.endpoint })"
          @press="emit('attach', row.address)"
          >{{ t('attach.found.attach') }}</Button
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
li + li {
  border-top: 1px solid var(--line);
}
li > button {
  flex: none;
}
li small {
  margin-left: var(--space-2);
}
</style>
