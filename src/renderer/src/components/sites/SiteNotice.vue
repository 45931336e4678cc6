<script setup lang="ts">
/** Says why a site is not connected, on the pages of its clusters. */
import type { Site } from '#contract/sites'
import { failureText, useAccess, useConsole, useRequest } from '../../composables'
import { useSiteFailure } from '../../composables/sites/useSiteFailure'
import { Button, Notice } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ site: Site }>()
const access = useAccess()
const [client, describe] = [useConsole(), useSiteFailure()]
const { run: retry, busy } = useRequest(() => client.call('sites.retry', { name: props.site.name }))
</script>

<template>
  <Notice v-if="site.failure" band severity="warning" :title="tr`This page is out of date.`">
    {{ failureText(describe(site.failure)) }}
    <template #actions>
      <Button v-if="access.canAll('operate')" size="s" :busy="busy" @press="retry">{{ tr`Retry now` }}</Button>
      <RouterLink v-if="access.managesSites" to="/settings/sites">{{ tr`Manage sites` }}</RouterLink>
    </template>
  </Notice>
</template>
