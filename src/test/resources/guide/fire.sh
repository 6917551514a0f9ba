# shellcheck shell=bash
# The people and the app around a cluster that loses all of its machines. Their own files are in the
# parent directory, which the fire does not reach.

export KMS_CUSTODIAN_PASSWORD='only for this trial'
payee=0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed
cat > ../agent.json << END
{"policy": 1,
 "budgets": {"daily": {"max": "150", "seconds": 86400}},
 "allow": [{"transaction": {"chain_id": 1, "to": ["$payee"], "charge": ["daily"],
   "max_value": "100", "max_fee": "0"}}]}
END

new_custodians() {
  echo "$(nova-kms custodian new-key anna ../anna.pem),$(nova-kms custodian new-key ben ../ben.pem)"
}

# Signs a payment of $2 wei with the nonce $1.
pay() {
  echo "{\"chain_id\": 1, \"nonce\": $1, \"to\": \"$payee\", \"value\": \"$2\", \"gas_limit\": 21000,
    \"max_fee_per_gas\": \"0\", \"max_priority_fee_per_gas\": \"0\"}" |
    nova-kms sign agent --transaction - --policy ../agent.json --app-keys ../shop
}

derive_keys() {
  nova-kms derive database --generation 0 --app-keys ../shop
  nova-kms derive database --generation 1 --app-keys ../shop
}

use_the_cluster() {
  cp -a shop ..
  derive_keys > ../keys-before
  printf 'funded wallet' | nova-kms kv put wallet --app-keys ../shop
  pay 0 100
}

# Records the exit code and the value of one read.
read_wallet() {
  local value status=0
  value=$(nova-kms kv get wallet --app-keys ../shop 2>> ../reads.log) || status=$?
  echo "$status:$value" >> ../reads
}

# Stops all nodes, and deletes every file and directory but those that are named.
burn_all_but() {
  local n file
  read_wallet
  while sleep 10; do read_wallet; done &
  for n in 1 2 3; do
    wallet_of "node-$n" >> ../former-wallets
    stop_node "$n"
  done
  for file in *; do
    [[ " $* " == *" $file "* ]] || rm -r "$file"
  done
}

create_nodes() {
  local n settings
  mapfile -t settings < <(sed -n 's/^[A-Z_]*=/--set=&/p' ../look)
  nova-kms init node-1 node-2 node-3 --dev-ca ca "${settings[@]}" \
    --set "KMS_OPERATORS=${operator:?}" --set "KMS_BACKUP_OPERATORS=${backup:?}"
  for n in 1 2 3; do start_node "$n"; done
}

replace_records() {
  xargs -n 1 nova-kms registry remove --yes < ../former-wallets
  nova-kms registry register --identity node-1 node-2 node-3 --yes
  nova-kms registry fund all 0.05 --yes
}

give_shares() {
  local name
  eventually shows 1 secret_lost
  for name in anna ben; do
    nova-kms custodian give backups/custody.json --key "../$name.pem" \
      --node https://localhost:9441 --rpc http://127.0.0.1:8545 --yes
  done
}

# The app reads and the nightly job runs while all nodes have the secret, but no data.
wait_overnight() {
  local n
  for n in 1 2 3; do eventually shows "$n" journal_lost; done
  read_wallet
  nightly || echo "the nightly job exited with $?"
}

use_the_rebuilt_cluster() {
  derive_keys > ../keys-after
  nova-kms kv get greeting --app-keys ../shop
  if pay 1 51; then return 1; fi
  pay 1 50
  nightly
  read_wallet
}
