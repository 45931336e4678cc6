<script setup lang="ts">
/** The lost commits with their times and tables, as read on the former primary's host. */
import { computed } from 'vue'
import type { LostCommit } from '#contract/lost-writes'
import { useConsole, useFailureFormatter, useFormat, useRequest } from '#renderer/composables'
import { Button, CopyButton, DataTable, Dialog, FailureNotice, LoadingState } from '#renderer/ui'
import type { Column } from '#renderer/ui/data-table'
import { tr } from '#renderer/ui/i18n'

const props = defineProps<{ incidentId: string; member: string | undefined }>()
const emit = defineEmits<{ close: [] }>()
const READ_TIMEOUT_MS = 120_000
const [client, format, describe] = [useConsole(), useFormat(), useFailureFormatter()]
const {
  run,
  failure,
  value: listed,
} = useRequest((signal) => client.call('incidents.lostCommits', { ...props }, { signal, timeoutMs: READ_TIMEOUT_MS }))
void run()

const columns = computed((): Column<LostCommit>[] => [
  { id: 'id', text: tr`Transaction`, mono: true, value: ({ id }) => id },
  { id: 'at', text: tr.context('incidents')`Committed`, value: ({ atMs }) => atMs && format.value.dateTime(atMs) },
  { id: 'tables', text: tr`Tables`, mono: true, value: ({ tables }) => tables.join(', ') || null },
])
const asText = (): string =>
  (listed.value?.commits ?? []).map((commit) => columns.value.map(({ value }) => value?.(commit)).join('\t')).join('\n')
</script>

<template>
  <Dialog open :title="tr`Lost commits`" :width-px="720" @update:open="emit('close')">
    <FailureNotice v-if="failure" :words="describe(failure)">
      <template #actions><Button size="s" @press="run()">{{ tr`Try again` }}</Button></template>
    </FailureNotice>
    <div v-else-if="listed" class="q-stack" tabindex="0">
      <p class="q-muted">
        {{
          tr`Showing ${listed.commits.length} of ${listed.total}, read from ${listed.member}’s log on ${listed.host}. Times are from that host’s clock. Values are never shown.`
        }}
      </p>
      <DataTable :label="tr`Lost commits`" :rows="listed.commits" :columns="columns" :row-key="({ id }) => id" />
    </div>
    <LoadingState v-else />
    <template v-if="listed" #foot><CopyButton :text="asText" /></template>
  </Dialog>
</template>
