<script setup lang="ts">
/** Lists the receivers, with the result of the last delivery to each. */
import { reactive, shallowRef, type Component } from 'vue'
import { BellRing, HeartPulse, Mail, MessageSquare, SquareTerminal, Webhook } from 'lucide-vue-next'
import type { Receiver, ReceiverKind } from '#contract/receivers'
import { textOf } from '#core/base'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import { useClusters, useConsole, useFormat, useStream, useToasts } from '../../composables'
import { Badge, Button, LoadingState, Panel } from '../../ui'
import AddButton from '../../components/editing/AddButton.vue'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import { RECEIVER_KIND_LABELS, RECEIVER_SEVERITY_LABELS } from '../../composables/labels/incidents'
import { labelIn, tr, translate } from '../../ui/i18n'
import ReceiverForm from './ReceiverForm.vue'

const [client, clusters, format, toasts] = [useConsole(), useClusters(), useFormat(), useToasts()]
const all = shallowRef<readonly Receiver[] | null>(null)
useStream('receivers.watch', {}, (receivers) => (all.value = receivers))

const ICONS: Readonly<Record<ReceiverKind, Component>> = {
  webhook: Webhook,
  command: SquareTerminal,
  alertmanager: BellRing,
  pagerduty: BellRing,
  ntfy: BellRing,
  slack: MessageSquare,
  teams: MessageSquare,
  dingtalk: MessageSquare,
  feishu: MessageSquare,
  email: Mail,
  heartbeat: HeartPulse,
}

function routeOf({ clusterId, clusters: names, skipSandbox, target: { everyMs } }: Receiver): string {
  if (everyMs !== undefined) return tr`every ${everyMs / 1000} s`
  return clusterId === null
    ? (names?.join(', ') ?? (skipSandbox ? tr`All clusters except the sandbox` : tr`All clusters`))
    : (clusters.byId(clusterId)?.name ?? clusterId)
}

const detailsOf = (
  receiver: Receiver,
  { kind, name, destination, target, severity, waiting, givenUp, failure } = receiver,
): string =>
  [
    labelIn(RECEIVER_KIND_LABELS, kind),
    name !== destination && destination,
    target.to?.join(', '),
    routeOf(receiver),
    severity !== 'info' && labelIn(RECEIVER_SEVERITY_LABELS, severity),
    waiting > 0 && tr`${waiting} queued`,
    failure?.retryAtMs && tr`next retry ${format.value.when(failure.retryAtMs)}`,
    givenUp > 0 && tr`${givenUp} dropped`,
  ]
    .filter(Boolean)
    .join(' · ')

const busy = reactive(new Set<string>())
async function test(receiverId: string): Promise<void> {
  busy.add(receiverId)
  const result = await client.call('receivers.test', { receiverId })
  busy.delete(receiverId)
  // A failed delivery is already shown in its row.
  if (!result.ok && result.error.code !== 'not-delivered') toasts.fail(tr`Could not send the test`, result.error)
}
</script>

<template>
  <div class="q-page narrow">
    <Panel :heading="tr`Alert receivers`">
      <template #tools
        ><AddButton v-slot="{ close }" :text="tr`Add receiver`"><ReceiverForm @close="close" /></AddButton
      ></template>
      <LoadingState v-if="all === null" />
      <p v-else-if="all.length === 0" class="faint">{{ tr`No receiver is configured.` }}</p>
      <ul v-else>
        <li v-for="receiver of all" :key="receiver.id">
          <component :is="ICONS[receiver.kind]" :size="15" aria-hidden="true" />
          <span><code>{{ receiver.name }}</code> <DisabledBadge v-if="receiver.enabled === false" /></span>
          <div class="tools">
            <Button
              size="s"
              :busy="busy.has(receiver.id)"
              :aria-label="`${tr`Test`}: ${receiver.name}`"
              @press="test(receiver.id)"
              >{{ tr`Test` }}</Button
            >
            <ResourceActions
              v-if="!receiver.isDeclared"
              kind="receiver"
              :entry="receiver"
              :removal="
                tr`The receiver will get no more alerts, and its stored address and secrets will be deleted. To pause it, disable it instead.`
              "
            />
            <DeclaredBadge v-if="receiver.isDeclared" />
          </div>
          <div class="state">
            <p role="status">
              <template v-if="receiver.failure"
                ><Badge tone="lost">{{ tr`failed ${format.when(receiver.failure.atMs)}` }}</Badge> <span
                  >{{ translate(textOf(receiver.failure, 'reason')) }}
                  {{ translate(textOf(receiver.failure, 'hint')) }}</span
                ></template
              >
              <Badge v-else-if="receiver.deliveredAtMs !== null" tone="ok">{{
                tr`delivered ${format.when(receiver.deliveredAtMs)}`
              }}</Badge>
            </p>
            <small>{{ detailsOf(receiver) }}</small>
          </div>
        </li>
      </ul>
    </Panel>
  </div>
</template>

<style scoped>
li:not(:last-child) {
  margin-bottom: var(--space-3);
  padding-bottom: var(--space-3);
  border-bottom: 1px solid var(--line);
}
li {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: center;
  gap: 2px var(--space-2);
  overflow-wrap: anywhere;
}
.tools {
  display: flex;
  align-items: center;
  gap: var(--space-2);
}
.state {
  grid-column: 2 / -1;
  font-size: var(--text-s);
}
</style>
