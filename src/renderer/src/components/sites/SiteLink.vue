<script setup lang="ts">
/** Leads a signed-in user, who can only view a site's cluster here, to its page at the site. */
import { pageAt, type Site } from '#contract/sites'
import { useAccess } from '../../composables'
import { tr } from '../../ui/i18n'

defineProps<{ site: Site; clusterId: string }>()
const access = useAccess()
</script>

<template>
  <a v-if="access.identity?.isSignedIn" :href="pageAt(site.url, clusterId)" target="_blank" rel="noreferrer">{{
    tr`Make changes at ${site.name}`
  }}</a>
</template>
