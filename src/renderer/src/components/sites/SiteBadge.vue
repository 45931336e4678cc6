<script setup lang="ts">
/** A site's name, with the user's role there, or else why it is not connected. */
import { Unplug, Waypoints } from 'lucide-vue-next'
import type { Site } from '#contract/sites'
import { useAccess } from '../../composables'
import { SITE_ROLE_LABELS, SITE_STATE_LABELS } from '../../composables/labels/settings'
import { Badge } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'

defineProps<{ site: Site }>()
const access = useAccess()
</script>

<template>
  <Badge class="site" :tone="site.server ? 'neutral' : 'risk'" outline :title="site.url">
    <component :is="site.server ? Waypoints : Unplug" :size="12" role="img" :aria-label="tr`Site`" />
    {{ site.name }} ·
    {{
      site.server
        ? access.identity?.isSignedIn
          ? tr`viewer`
          : labelIn(SITE_ROLE_LABELS, site.server.role)
        : labelIn(SITE_STATE_LABELS, site.state)
    }}
  </Badge>
</template>

<style scoped>
.site {
  gap: var(--space-1);
}
</style>
