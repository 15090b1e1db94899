# shellcheck shell=bash
# Turns users on, and adds the missing users and members. It may run any number of times.
# GRANTS has a line `USER RIGHTS [OPTIONS]` for each grant, and MEMBERS a word POD=ID for each pod
# that joins.

user_commands() {
    local user grant
    echo auth enable --no-password
    while read -r user grant; do
        [[ $user ]] || continue
        echo "role add $user"
        echo "role grant $user $grant"
        echo "user add $user --role $user --no-password"
    done <<<"$GRANTS"
}

# Fails on any error but "already on" and "already exists". The advice of `auth enable` is none.
add_users() {
    local errors
    { errors=$(user_commands | kvctl shell 2>&1 >&3); } 3>&1 || [[ $errors ]] || return
    [[ -z $errors ]] || ! grep -v -e already -e 'Next:$' -e '^  ' <<<"$errors"
}

add_member() {
    local address=${1%=*}.$SERVICE:7201 wanted=${1#*=} list id rest change=(add)
    list=$(kvctl member list) || return
    while read -r id rest; do
        [[ $id != "$wanted" ]] || return 0
        [[ $rest != *" $address" ]] || change=(replace "$id")
    done <<<"$list"
    kvctl member "${change[@]}" "$wanted=$address" --wait --timeout 1h
}

if [[ -v GRANTS ]]; then
    until add_users; do sleep 2; done
fi
for member in $MEMBERS; do
    until add_member "$member"; do sleep 2; done
done
