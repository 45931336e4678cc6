<script setup lang="ts">
/** The last lines of the member whose host command has failed. */
import { lastOwnLines, type failedStepQuery } from '#contract/logs'
import { useAccess, useConsole, useRequest } from '../../composables'
import QuotedLines from '../incidents/QuotedLines.vue'

const props = defineProps<{ query: NonNullable<ReturnType<typeof failedStepQuery>> }>()
const client = useConsole()
const { run, value: page } = useRequest((signal) => client.call('logs.read', props.query, { signal }))
if (useAccess().can('operate', props.query.clusterId)) void run()
</script>

<template>
  <QuotedLines :lines="lastOwnLines(page?.entries)" with-detail />
</template>
