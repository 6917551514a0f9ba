# shellcheck shell=bash
# StartDocIT appends this to the guide's commands: an agent with a budget of 0.15 ether pays 0.1
# ether on the cluster's chain, and is refused a second payment.

# Prints the text of the field $1 of the JSON on standard input.
field() { sed -n "s/.*\"$1\" *: *\"\([^\"]*\)\".*/\1/p"; }
rpc() {
  curl -sS -H 'Content-Type: application/json' http://127.0.0.1:8545 \
    -d "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$1\",\"params\":[${2:-}]}" | field result
}
sign_payment() {
  echo "{\"chain_id\": 1337, \"nonce\": $1, \"to\": \"$payee\", \"value\": \"100000000000000000\",
    \"gas_limit\": 250000, \"max_fee_per_gas\": \"30000000000\",
    \"max_priority_fee_per_gas\": \"25000000000\"}" |
    nova-kms sign agent --transaction - --policy agent.json --app-keys shop --json
}

payee=0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed
cat > agent.json << END
{"policy": 1,
 "budgets": {"daily": {"max": "150000000000000000", "seconds": 86400}},
 "allow": [{"transaction": {"chain_id": 1337, "to": ["$payee"], "charge": ["daily"],
   "max_value": "100000000000000000", "max_fee": "10000000000000000"}}]}
END

nova-kms cluster status --wait
agent=$(nova-kms key show agent --app 2 --policy agent.json --json | field address)
nova-kms registry fund "${agent%%$'\n'*}" 1 --yes
rpc eth_sendRawTransaction "\"$(sign_payment 0 | field raw_transaction)\""
for _ in $(seq 60); do
  balance=$(rpc eth_getBalance "\"$payee\",\"latest\"")
  [ "$balance" = 0x0 ] || break
  sleep 1
done
echo "the payee has $balance wei on $(rpc web3_clientVersion)"
if sign_payment 1; then exit 1; fi
