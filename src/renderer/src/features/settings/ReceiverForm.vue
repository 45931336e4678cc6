<script setup lang="ts">
/**
 * Adds a webhook or command receiver. If this client may not add a command, shows the equivalent command line for a
 * terminal.
 */
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { commandLine, RECEIVER_LIMITS, type NewReceiver } from '../../../../contract/receivers'
import { useClusters, useConsole, useFailureFormatter, useRequest, useSystem } from '../../composables'
import { Button, CopyButton, FailureNotice, Field, Segmented, Select, TextInput } from '../../ui'

const { t } = useI18n()
const [client, system, describeFailure] = [useConsole(), useSystem(), useFailureFormatter()]
const clusters = useClusters()

const kind = ref<NewReceiver['target']['kind']>('webhook')
/** The id of the cluster whose alerts it receives; empty for all clusters. */
const scope = ref('')
const [url, program, argumentLines] = [ref(''), ref(''), ref('')]
const kinds = computed(() =>
  (['webhook', 'command'] as const).map((value) => ({ value, text: t(`receivers.kinds.${value}`) })),
)
const scopes = computed(() => [
  { value: '', text: t('rules.scopes.all') },
  ...(clusters.list ?? []).map(({ id, name }) => ({ value: id, text: name })),
])
const command = computed(() => [program.value.trim(), ...argumentLines.value.split('\n').filter((word) => word !== '')])
const terminalLine = computed(() =>
  commandLine([
    'quorate',
    'alerts',
    'receivers',
    'add',
    ...(system.status ? ['--data', system.status.dataDirectory] : []),
    ...(scope.value === '' ? [] : ['--cluster', scope.value]),
    '--',
    ...command.value,
  ]),
)

const submittedKind = shallowRef(kind.value)
const { run, busy, failure } = useRequest((signal, wanted: NewReceiver) =>
  client.call('receivers.add', wanted, { signal, timeoutMs: RECEIVER_LIMITS.consentTimeoutMs }),
)
async function add(): Promise<void> {
  if (busy.value) return
  submittedKind.value = kind.value
  const target =
    kind.value === 'webhook'
      ? { kind: kind.value, url: url.value.trim() }
      : { kind: kind.value, command: command.value }
  const added = await run({ clusterId: scope.value || null, target })
  if (added?.ok) for (const field of [url, program, argumentLines]) field.value = ''
}
</script>

<template>
  <form @submit.prevent="add">
    <div class="line">
      <Segmented v-model="kind" :label="t('receivers.kind')" :options="kinds" />
      <Select v-model="scope" :label="t('receivers.scope')" :options="scopes" />
    </div>
    <Field
      v-if="kind === 'webhook'"
      :label="t('receivers.url')"
      :hint="t(system.status?.secretStore === 'system' ? 'receivers.sealed' : 'receivers.unsealed')"
    >
      <TextInput v-model="url" mono placeholder="https://" :maxlength="RECEIVER_LIMITS.urlCharactersMax" />
    </Field>
    <template v-else>
      <Field :label="t('receivers.program')" :hint="t('receivers.programHint')"
        ><TextInput v-model="program" mono placeholder="/usr/local/bin/page"
      /></Field>
      <Field :label="t('receivers.words')"><TextInput v-model="argumentLines" mono :rows="2" /></Field>
    </template>
    <template v-if="failure && submittedKind === kind">
      <div v-if="failure.code === 'needs-consent'" class="terminal" role="status">
        <p>{{ t('receivers.inTerminal') }}</p>
        <code>{{ terminalLine }}</code>
        <CopyButton :text="terminalLine" :label="t('receivers.copy')" />
      </div>
      <FailureNotice v-else :words="describeFailure(failure)" />
    </template>
    <div><Button type="submit" :busy="busy">{{ t('receivers.add') }}</Button></div>
  </form>
</template>

<style scoped>
form {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
}
.line {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  align-items: center;
  gap: var(--space-2);
}
.terminal {
  display: grid;
  justify-items: start;
  gap: var(--space-1);
  padding: var(--space-2);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
</style>
