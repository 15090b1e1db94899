# shellcheck shell=bash
# The part of release.sh that lays out the jars and poms by Maven Central's rules. It uses its `fail`.

# publisher_elements FILE: prints the url, scm and developers of a pom, from a file of NAME=VALUE lines.
publisher_elements() {
    local file=$1 line name value number=1
    local -A given=()
    [[ -f $file && -r $file ]] || fail "cannot read $file"
    while IFS= read -r line || [[ -n $line ]]; do
        if [[ $line =~ ^[[:space:]]*(#|$) ]]; then continue; fi
        [[ $line =~ ^[[:space:]]*([^=[:space:]]+)[[:space:]]*=[[:space:]]*(.*[^[:space:]])[[:space:]]*$ ]] ||
            fail "$file: this is not NAME=VALUE: $line"
        name=${BASH_REMATCH[1]} value=${BASH_REMATCH[2]}
        [[ -z ${given[$name]-} ]] || fail "$file: $name is set twice"
        # Maven would take it for a property of its own.
        [[ $value != *"\${"* ]] || fail "$file: $name has a placeholder"
        given[$name]=$(sed 's/&/\&amp;/g; s/</\&lt;/g; s/>/\&gt;/g' <<<"$value")
    done <"$file"

    # element INDENT NAME PATTERN EXAMPLE: prints a property as the element that its last word names.
    element() {
        local value=${given[$2]-}
        [[ $value =~ $3 ]] || fail "$file: set $2 to $4"
        printf '%*s<%s>%s</%s>\n' "$1" '' "${2##*.}" "$value" "${2##*.}"
        unset "given[$2]"
    }
    element 2 url '^https?://[^ ]+$' 'an https:// address'
    echo '  <scm>'
    element 4 scm.url '^https?://[^ ]+$' 'an https:// address'
    element 4 scm.connection '^scm:[^ ]+$' 'scm:git:ADDRESS'
    element 4 scm.developerConnection '^scm:[^ ]+$' 'scm:git:ADDRESS'
    printf '  </scm>\n  <developers>\n'
    while ((number == 1)) || [[ -n ${given[developer.$number.name]-} ]]; do
        echo '    <developer>'
        element 6 "developer.$number.name" . 'a name'
        element 6 "developer.$number.email" '^[^ @]+@[^ @]+$' 'an email address'
        echo '    </developer>'
        number=$((number + 1))
    done
    echo '  </developers>'
    ((${#given[@]} == 0)) || fail "$file: unknown: ${!given[*]}"
}

# sign KEY: prints the signature of its input. gpg's agent asks for a passphrase if the key has one.
sign() {
    gpg --batch --local-user "$1" --armor --detach-sign
}

# make_repository DIRECTORY VERSION ELEMENTS KEY: the last two may be empty.
make_repository() {
    local repository=$1 version=$2 elements=$3 key=$4 module artifact folder file
    for module in . proto proto/etcd server server/{core,replica,embedded} client-cli \
        client-cli/{client,testkit,checkers,spring-boot-starter}; do
        # The parent's and the dependencies' ids are indented further.
        artifact=$(sed -n 's|^  <artifactId>\(.*\)</artifactId>$|\1|p' "$module/pom.xml")
        folder=$repository/io/quorate/$artifact/$version
        mkdir -p -- "$folder"
        # Each pom gets the elements, because Maven appends a module's name to inherited addresses.
        {
            sed '/^<\/project>/,$d' "$module/pom.xml"
            if [[ -n $elements ]]; then printf '\n%s\n' "$elements"; fi
            echo '</project>'
        } >"$folder/$artifact-$version.pom"
        if [[ $module != . ]]; then
            for file in "$module/target/$artifact-$version"{,-sources,-javadoc}.jar; do
                [[ -f $file ]] || fail "$file is missing; mvn -Prelease -DskipTests verify makes it"
                cp -- "$file" "$folder"
            done
        fi
        for file in "$folder"/*; do
            md5sum <"$file" | head -c 32 >"$file.md5"
            sha1sum <"$file" | head -c 40 >"$file.sha1"
            if [[ -n $key ]]; then sign "$key" <"$file" >"$file.asc"; fi
        done
    done
}
