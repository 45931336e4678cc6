<script setup lang="ts">
/** Lists the functions with their backlogs, above their runs or their usage. */
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { formatTriggers, TEST_TIMEOUT_MS, type FunctionInfo, type MissingVeto } from '#contract/functions'
import { commandLine } from '#contract/receivers'
import { useConsole, useFailureFormatter, useRequest, useToasts } from '../../composables'
import { Badge, Button, ConfirmDialog, FailureNotice, LoadingState, Notice, Panel, Segmented } from '../../ui'
import AddButton from '../../components/editing/AddButton.vue'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import FunctionForm from './FunctionForm.vue'
import FunctionRun from '../../components/functions/FunctionRun.vue'
import FunctionUsage from './FunctionUsage.vue'
import { useFunctions } from '../../components/functions/useFunctions'
import { labelIn, tr } from '../../ui/i18n'
import { FUNCTION_ACTION_LABELS, FUNCTION_FAILED_LABELS, FUNCTION_VIEW_LABELS } from './labels'

const VIEWS = ['runs', 'failed', 'usage'] as const
const RUNS = { first: 10, max: 640 }
const [client, functions, toasts, describeFailure] = [useConsole(), useFunctions(), useToasts(), useFailureFormatter()]

const view = ref<(typeof VIEWS)[number]>('runs')
const views = computed(() => VIEWS.map((value) => ({ value, text: labelIn(FUNCTION_VIEW_LABELS, value) })))
const limit = ref(RUNS.first)
const {
  run: load,
  value: runs,
  failure,
} = useRequest((signal) =>
  client.call('functions.runs', { limit: limit.value, ...(view.value === 'failed' && { only: 'failed' }) }, { signal }),
)
watch([() => functions.state, view, limit], () => load(), { immediate: true })

const detailsOf = (each: FunctionInfo): string =>
  [
    formatTriggers(each),
    each.clusters?.join(', ') ?? (each.skipSandbox ? tr`All clusters except the sandbox` : tr`All clusters`),
    each.host !== null && tr`on ${each.host}`,
  ]
    .filter(Boolean)
    .join(' · ')

const testing = reactive(new Set<string>())
const tested = ref<string | null>(null)
const testedRunId = ref<string>()
async function test(name: string): Promise<void> {
  tested.value = null
  view.value = 'runs'
  testing.add(name)
  const result = await client.call('functions.test', { name, clusterId: null }, { timeoutMs: TEST_TIMEOUT_MS })
  testing.delete(name)
  if (result.ok) testedRunId.value = result.value.id
  else toasts.fail(tr`The function could not be tested`, result.error)
}

async function act(action: 'retry' | 'dismiss', name: string, eventId?: string): Promise<void> {
  const result = await client.call(`functions.${action}`, { name, ...(eventId !== undefined && { eventId }) })
  if (!result.ok) toasts.fail(labelIn(FUNCTION_FAILED_LABELS, action), result.error)
}

const forgotten = shallowRef<MissingVeto | null>(null)
async function forget({ name, server }: MissingVeto): Promise<void> {
  forgotten.value = null
  const result = await client.call('functions.remove', { name, server })
  if (!result.ok) toasts.fail(tr`The function could not be removed`, result.error)
}
</script>

<template>
  <div class="q-page">
    <Panel :heading="tr`Functions`">
      <template #tools
        ><AddButton v-slot="{ close }" :text="tr`Add function`"><FunctionForm @close="close" /></AddButton
      ></template>
      <LoadingState v-if="functions.state === null" />
      <div v-else class="functions">
        <Notice v-if="!functions.state.isActive && functions.state.functions.length > 0">{{
          tr`This server does not hold the lease, so it runs no functions.`
        }}</Notice>
        <Notice v-for="veto of functions.state.missingVetoes" :key="`${veto.server} ${veto.name}`" severity="warning">
          {{
            tr`The veto function ${veto.name} from server ${veto.server} is missing on this server, so the operations that it guards are blocked. Add the function here, or forget it.`
          }}
          <template #actions
            ><Button size="s" :aria-label="`${tr`Forget`}: ${veto.name}`" @press="forgotten = veto">{{
              tr`Forget`
            }}</Button></template
          >
        </Notice>
        <p v-if="functions.state.functions.length === 0" class="faint">
          {{
            tr`No functions. A function is your own program or JavaScript module, which runs on an event such as a failover.`
          }}
        </p>
        <ul v-else>
          <li v-for="each of functions.state.functions" :key="each.name">
            <div class="head">
              <code>{{ each.name }}</code>
              <DisabledBadge v-if="!each.enabled" />
              <Badge v-if="each.running > 0" tone="accent">{{ tr`Running: ${each.running}` }}</Badge>
              <Badge v-if="each.waiting > 0">{{ tr`Waiting: ${each.waiting}` }}</Badge>
              <Badge v-if="each.failed > 0" tone="lost">{{ tr`Failed events: ${each.failed}` }}</Badge>
            </div>
            <div class="tools">
              <Button
                v-for="action of each.failed > 0 ? (['retry', 'dismiss'] as const) : []"
                :key="action"
                size="s"
                :aria-label="`${labelIn(FUNCTION_ACTION_LABELS, action)}: ${each.name}`"
                @press="act(action, each.name)"
                >{{ labelIn(FUNCTION_ACTION_LABELS, action) }}</Button
              >
              <Button
                size="s"
                :busy="testing.has(each.name)"
                :aria-label="`${tr`Test`}: ${each.name}`"
                @press="tested = each.name"
                >{{ tr`Test` }}</Button
              >
              <ResourceActions
                v-if="!each.isDeclared"
                kind="function"
                :entry="each"
                :removal="tr`The function’s runs in progress will be killed, and its queued events dropped.`"
              />
              <DeclaredBadge v-if="each.isDeclared" />
            </div>
            <small>{{ detailsOf(each) }} · <code>{{ commandLine(each.command) }}</code></small>
          </li>
        </ul>
      </div></Panel
    >
    <Panel v-if="functions.state" :heading="tr`Runs`">
      <template #tools><Segmented v-model="view" :label="tr`Runs`" :options="views" /></template>
      <div class="functions">
        <FunctionUsage v-if="view === 'usage'" :state="functions.state" />
        <FailureNotice v-else-if="failure" :words="describeFailure(failure)" />
        <p v-else-if="runs?.length === 0" class="faint">{{ tr`No runs.` }}</p>
        <div v-else-if="runs">
          <FunctionRun v-for="run of runs" :key="run.id" :run="run" :starts-open="run.id === testedRunId">
            <div v-if="run.eventState === 'failed'" class="tools">
              <Button
                v-for="action of ['retry', 'dismiss'] as const"
                :key="action"
                size="s"
                @press="act(action, run.function, run.eventId)"
                >{{ labelIn(FUNCTION_ACTION_LABELS, action) }}</Button
              >
            </div>
          </FunctionRun>
          <Button v-if="runs.length === limit && limit < RUNS.max" size="s" variant="quiet" @press="limit *= 4">{{
            tr`Show more`
          }}</Button>
        </div>
      </div>
      <ConfirmDialog
        v-if="tested"
        open
        :title="`${tr`Test`}: ${tested}`"
        :description="
          tr`This is not a dry run: the function will run with its latest recorded event or an example event. That event may refer to a former leader.`
        "
        :confirm="tr`Test`"
        @confirm="test(tested)"
        @update:open="tested = null"
      />
      <ConfirmDialog
        v-if="forgotten"
        open
        :title="`${tr`Forget`}: ${forgotten.name}`"
        :description="tr`Operations will then run on this server without this veto check.`"
        :confirm="tr`Forget`"
        @confirm="forget(forgotten)"
        @update:open="forgotten = null"
      />
    </Panel>
  </div>
</template>

<style scoped>
.functions,
ul {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
}
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  gap: 2px var(--space-2);
  padding-bottom: var(--space-3);
  border-bottom: 1px solid var(--line);
  overflow-wrap: anywhere;
}
.head,
.tools {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
small {
  grid-column: 1 / -1;
}
</style>
