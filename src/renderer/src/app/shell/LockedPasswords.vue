<script setup lang="ts">
/** Asks an administrator for the passphrase at once, and stays as a banner until it is given. */
import { ref } from 'vue'
import PassphraseDialog from '../../components/secrets/PassphraseDialog.vue'
import { useAccess } from '../../composables'
import { Button, Notice } from '../../ui'
import { tr } from '../../ui/i18n'

const access = useAccess()
const isOpen = ref(access.canAll('admin'))
</script>

<template>
  <Notice band severity="warning">
    {{
      tr`Saved passwords are locked. Clusters and receivers that need a password will not work until you unlock the passwords.`
    }}
    <template v-if="access.canAll('admin')" #actions>
      <Button size="s" variant="primary" @press="isOpen = true">{{ tr`Unlock` }}</Button>
    </template>
  </Notice>
  <PassphraseDialog v-if="isOpen" @close="isOpen = false" />
</template>
