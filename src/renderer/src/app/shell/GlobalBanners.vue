<script setup lang="ts">
/**
 * Window-wide banners: lost console connection, locked passwords, history playback, the open cluster's lost site,
 * unfinished runs, the console's notices and uncaught errors. Only the first shows until the user asks for the others.
 * They lie below the page, which so never moves.
 */
import { computed, defineAsyncComponent, ref } from 'vue'
import { useRoute } from 'vue-router'
import { Film, History } from 'lucide-vue-next'
import { fullNameOf } from '#contract/sites'
import { needsDecision } from '#contract/plans'
import { SEVERITIES } from '#contract/receivers'
import type { SystemNotice } from '#contract/system'
import { adviceTargetOf } from '#core/observe/advice-targets'
import {
  useAccess,
  useClusters,
  useConnection,
  useFailureFormatter,
  useFormat,
  useMessageFormatter,
  useOperations,
  useSites,
  useSystem,
  useTime,
  useToasts,
} from '../../composables'
import { isErrorLogOpen } from '../../composables/failure/error-log'
import { usePlayer } from '../../composables/recordings/player'
import AdviceLink from '../../components/operations/AdviceLink.vue'
import UnfinishedRun from '../../components/operations/UnfinishedRun.vue'
import PassphraseButton from '../../components/secrets/PassphraseButton.vue'
import SiteNotice from '../../components/sites/SiteNotice.vue'
import { Button, Notice } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { errorText, uncaughtError } from '../errors'
import { TOUR_NAME_LABELS } from '../../composables/tour/labels'
import { SHELL_CONNECTION_FAILURE_HINTS, SHELL_CONNECTION_FAILURE_TITLES } from './labels'
import { useSteadyNotices } from './useSteadyNotices'

const access = useAccess()
const connection = useConnection()
const system = useSystem()
const time = useTime()
const format = useFormat()
const formatMessage = useMessageFormatter()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
const isDisconnected = computed(
  () => connection.state === 'disconnected' || (connection.state === 'connecting' && connection.failure !== null),
)
/** Translated if the window itself detected the failure; otherwise the message that came with the failure. */
const disconnectMessage = computed(() => {
  const failure = connection.failure
  const code = failure?.code ?? ''
  const title = findLabel(SHELL_CONNECTION_FAILURE_TITLES, code)
  if (title) return { title, hint: findLabel(SHELL_CONNECTION_FAILURE_HINTS, code) }
  const formatted = failure && formatFailure(failure)
  return {
    title: formatted?.text ?? tr`The console service is not responding.`,
    hint: formatted?.hint || tr`The data shown may be stale. Quorate keeps trying to reconnect.`,
  }
})
const viewing = computed(
  () => tr`Viewing ${format.value.when(time.atMs)}, ${format.value.span(time.nowMs - time.atMs)} ago`,
)
const player = usePlayer()
const clusters = useClusters()
const LockedPasswords = defineAsyncComponent(() => import('./LockedPasswords.vue'))
const MissingPasswords = defineAsyncComponent(() => import('./MissingPasswords.vue'))
const ErrorLogDialog = defineAsyncComponent(() => import('./ErrorLogDialog.vue'))
const isLocked = computed(() => connection.state === 'connected' && system.status?.passphrase === 'locked')
const keyFault = computed(() => system.status?.notices.find(({ id }) => id === 'secret-key'))
const mayLackPasswords = computed(
  () =>
    connection.state === 'connected' &&
    access.isLoaded &&
    access.canAll('admin') &&
    !isLocked.value &&
    (system.status?.passphrase === 'unlocked' ||
      keyFault.value !== undefined ||
      clusters.own.some(({ isManaged, isDeclared }) => !isManaged && !isDeclared)),
)
const [route, sites] = [useRoute(), useSites()]
const site = computed(() => sites.of(String(route.params['clusterId'] ?? '')))
const operations = useOperations()
const unfinished = computed(() =>
  (clusters.list ?? []).flatMap((cluster) => {
    const [run] = operations.of(cluster.id)
    return run && needsDecision(run) ? [{ name: fullNameOf(cluster), run }] : []
  }),
)
/** An interrupted run and a missing key have their own banners, with buttons. */
const { notices, forget } = useSteadyNotices(
  () =>
    system.status?.notices.filter(
      (each) =>
        each.sentence.key !== 'notice.operation-interrupted' && !(each === keyFault.value && access.canAll('admin')),
    ) ?? [],
)
const showsAll = ref(false)
const uncaughtErrorText = computed(() => errorText(uncaughtError.value).split('\n')[0])
const linkOf = ({ sentence }: SystemNotice): string | undefined =>
  /^https:\/\/\S+$/.exec(String(sentence.parameters['link']))?.[0]
async function dismiss(id: string): Promise<void> {
  const result = await system.dismiss(id)
  if (!result.ok) toasts.fail(tr`Could not dismiss the notice`, result.error)
}
</script>

<template>
  <div class="bands">
    <div class="list" :class="{ all: showsAll }">
      <Notice v-if="isDisconnected" band severity="critical" :title="disconnectMessage.title">
        {{ disconnectMessage.hint }}
        <template #actions><Button size="s" @press="connection.retry()">{{ tr`Retry now` }}</Button></template>
      </Notice>
      <Notice v-else-if="connection.state === 'reconnecting'" band severity="warning" :title="tr`Reconnecting`">{{
        tr`The data shown may be stale. Quorate keeps trying to reconnect.`
      }}</Notice>
      <LockedPasswords v-if="isLocked && access.isLoaded" />
      <div v-if="player.opening" class="past" role="status">{{ tr`Opening the recording…` }}</div>
      <section v-else-if="player.current" class="past" :aria-label="tr`Recording`">
        <Film :size="14" aria-hidden="true" />
        <span class="tabular">{{
          tr`${player.current.shipped ? labelIn(TOUR_NAME_LABELS, player.current.shipped) : player.current.name} · recorded at ${format.when(time.atMs)} · not live`
        }}</span>
        <span v-if="player.current.isAnonymized" class="speed">{{ tr`Anonymized` }}</span>
        <span v-if="player.current.resolutionMs > 0" class="speed">{{
          tr`Metrics every ${format.span(player.current.resolutionMs)}`
        }}</span>
        <span v-if="player.current.spans.length > 1" class="speed">{{ tr`Uneventful parts are left out` }}</span>
        <button
          v-if="player.current.shipped || access.canAll('operate')"
          type="button"
          class="to-live"
          @click="player.close(player.current)"
        >
          {{ tr`Close recording` }}
        </button>
      </section>
      <div v-else-if="!time.isLive" class="past" role="status">
        <History :size="14" aria-hidden="true" />
        <span>{{ viewing }}</span>
        <span v-if="time.isDownsampled">{{
          tr`Downsampled: the state is exact, but metrics may be a minute old`
        }}</span>
        <span v-if="time.playing" class="speed">{{ tr`Playing at ${time.speed}x` }}</span>
        <button type="button" class="to-live" @click="time.goLive()">{{ tr`Back to live` }}</button>
      </div>
      <SiteNotice v-if="site && site.state !== 'connected'" :site="site" />
      <UnfinishedRun v-for="{ name, run } of unfinished" :key="run.plan.id" :run="run" :cluster-name="name" />
      <template v-for="severity of SEVERITIES.toReversed()" :key="severity">
        <MissingPasswords v-if="mayLackPasswords && severity === (keyFault?.severity ?? 'warning')" :cause="keyFault" />
        <template v-if="severity === 'warning'">
          <Notice
            v-if="uncaughtError"
            band
            severity="warning"
            :title="tr`This page ran into an error`"
            dismissible
            @dismiss="uncaughtError = null"
            >{{ uncaughtErrorText }}</Notice
          >
        </template>
        <Notice
          v-for="notice in notices.filter((each) => each.severity === severity)"
          :key="notice.id"
          band
          :severity="notice.severity"
          :title="notice.clearedAtMs ? tr`Cleared at ${format.clock(notice.clearedAtMs)}` : undefined"
          :dismissible="notice.clearedAtMs !== undefined || (notice.dismissible && access.canAll('operate'))"
          @dismiss="notice.clearedAtMs ? forget(notice.id) : dismiss(notice.id)"
        >
          {{ formatMessage(notice.sentence) }}
          <a v-if="linkOf(notice)" :href="linkOf(notice)" target="_blank" rel="noreferrer">{{ linkOf(notice) }}</a>
          <template #actions>
            <PassphraseButton v-if="notice.id === 'secrets-in-memory'" />
            <AdviceLink :target="adviceTargetOf(notice.sentence.key)" />
          </template>
        </Notice>
      </template>
    </div>
    <button type="button" class="more" :aria-expanded="showsAll" @click="showsAll = !showsAll">
      {{ showsAll ? tr`Fewer notices` : tr`More notices` }}
    </button>
    <ErrorLogDialog v-if="isErrorLogOpen" @close="isErrorLogOpen = false" />
  </div>
</template>

<style scoped>
.bands {
  grid-area: bands;
  min-width: 0;
  z-index: var(--z-band);
  display: flex;
}
.list {
  flex: 1;
  min-width: 0;
  max-height: 50vh;
  overflow-y: auto;
}
.list > :deep(.band) {
  border-width: 1px 0 0;
}
.list:not(.all) > :deep(:nth-child(n + 2)),
.list:not(:has(> :nth-child(2))) + .more {
  display: none;
}
.more {
  padding: 0 var(--space-3);
  border: solid var(--line-strong);
  border-width: 1px 0 0 1px;
  background: var(--surface-2);
  font-size: var(--text-s);
  outline-offset: -2px;
}
.list:has(> * ~ .critical) + .more {
  color: var(--state-lost);
  background: var(--state-lost-soft);
}
a {
  overflow-wrap: anywhere;
  text-decoration: underline;
}
.past {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: center;
  gap: var(--space-1) var(--space-3);
  min-height: 30px;
  padding: 3px var(--space-3);
  background: var(--past-soft);
  border-top: 1px solid var(--past);
  color: var(--past);
  font-weight: var(--weight-medium);
}
.speed {
  color: var(--past);
  font-weight: var(--weight-normal);
}
.to-live {
  height: 22px;
  padding: 0 var(--space-2);
  border: 1px solid currentColor;
  border-radius: var(--radius-s);
  background: transparent;
  color: inherit;
  font-size: var(--text-s);
}
.to-live:hover {
  background: var(--surface-2);
}
</style>
