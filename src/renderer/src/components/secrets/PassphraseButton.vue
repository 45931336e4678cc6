<script setup lang="ts">
/** Offers the next step for the passphrase. Shows nothing where the system's store or an explicit key is in use. */
import { defineAsyncComponent, ref } from 'vue'
import { t } from '#core/base'
import { useAccess, useSystem } from '../../composables'
import { Button } from '../../ui'
import { labelIn } from '../../ui/i18n'

const LABELS = { unset: t`Set a passphrase`, locked: t`Unlock`, unlocked: t`Change the passphrase` }
const PassphraseDialog = defineAsyncComponent(() => import('./PassphraseDialog.vue'))
const access = useAccess()
const system = useSystem()
const isOpen = ref(false)
</script>

<template>
  <Button v-if="system.status?.passphrase && access.canAll('admin')" size="s" @press="isOpen = true">{{
    labelIn(LABELS, system.status.passphrase)
  }}</Button>
  <PassphraseDialog v-if="isOpen" @close="isOpen = false" />
</template>
