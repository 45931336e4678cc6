<script setup lang="ts">
/**
 * What concerns the whole window: a lost console, a past moment shown, the console's own notices, an error no page
 * took.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { History } from 'lucide-vue-next'
import type { SystemNotice } from '../../../../contract/system'
import { useConnection, useFailure, useFormat, useSentence, useSystem, useTime, useToasts } from '../../composables'
import { Button, Notice } from '../../ui'
import { errorText, strayError } from '../errors'

const i18n = useI18n({ useScope: 'global' })
const { t } = i18n
const connection = useConnection()
const system = useSystem()
const time = useTime()
const format = useFormat()
const tell = useSentence()
const toasts = useToasts()
const tellFailure = useFailure()
const gone = computed(
  () => connection.state === 'disconnected' || (connection.state === 'connecting' && connection.failure !== null),
)
/** In the user's language where the window itself found it out; else in the words that came with it. */
const lost = computed(() => {
  const failure = connection.failure
  const path = `shell.connection.failures.${failure?.code ?? ''}`
  if (i18n.te(`${path}.title`, 'en')) return { title: t(`${path}.title`), hint: t(`${path}.hint`) }
  const words = failure && tellFailure(failure)
  return { title: words?.text ?? t('shell.connection.lost'), hint: words?.hint || t('shell.connection.lostText') }
})
const viewing = computed(() =>
  t('shell.past.viewing', { time: format.value.when(time.atMs), age: format.value.span(time.nowMs - time.atMs) }),
)
const strayText = computed(() => errorText(strayError.value).split('\n')[0])
const linkOf = ({ sentence }: SystemNotice): string | undefined =>
  /^https:\/\/\S+$/.exec(String(sentence.parameters['link']))?.[0]
async function dismiss(id: string): Promise<void> {
  const result = await system.dismiss(id)
  if (!result.ok) toasts.fail(t('shell.failed.dismiss'), result.error)
}
</script>

<template>
  <div class="bands">
    <Notice v-if="gone" band severity="critical" :title="lost.title">
      {{ lost.hint }}
      <template #actions
        ><Button size="s" @press="connection.retry()">{{ t('shell.connection.retry') }}</Button></template
      >
    </Notice>
    <Notice
      v-else-if="connection.state === 'reconnecting'"
      band
      severity="warning"
      :title="t('shell.connection.reconnecting')"
      >{{ t('shell.connection.lostText') }}</Notice
    >
    <div v-if="!time.isLive" class="past" role="status">
      <History :size="14" aria-hidden="true" />
      <span>{{ viewing }}</span>
      <span v-if="time.playing" class="speed">{{ t('shell.past.playing', { speed: time.speed }) }}</span>
      <button type="button" class="to-live" @click="time.goLive()">{{ t('shell.past.toLive') }}</button>
    </div>
    <Notice
      v-for="notice in system.status?.notices ?? []"
      :key="notice.id"
      band
      :severity="notice.severity"
      :dismissible="notice.dismissible"
      @dismiss="dismiss(notice.id)"
    >
      {{ tell(notice.sentence) }}
      <a v-if="linkOf(notice)" :href="linkOf(notice)" target="_blank" rel="noreferrer">{{ linkOf(notice) }}</a>
    </Notice>
    <Notice
      v-if="strayError"
      band
      severity="warning"
      :title="t('shell.error.title')"
      dismissible
      @dismiss="strayError = null"
      >{{ strayText }}</Notice
    >
  </div>
</template>

<style scoped>
.bands {
  grid-area: bands;
  min-width: 0;
  z-index: var(--z-band);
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
  border-bottom: 1px solid var(--past);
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
